/** Fake coordinator responses: events, the last hour's history, and Raft status. Pure. */
import type { ClusterEvent, MemberStatusView, PastEvents } from '@muster/contracts';

const MINUTE_MS = 60_000;

/** The latest change of each member, newest first. */
export function eventsOf(members: readonly MemberStatusView[], limit: number): ClusterEvent[] {
  return members
    .toSorted((a, b) => b.changedAtUnixMs - a.changedAtUnixMs)
    .slice(0, limit)
    .map((view, at): ClusterEvent => {
      const { healthScore: _s, healthTerms: _t, phiScore: _p, lastHeartbeatTime: _l, vitals: _v, ...record } = view;
      const index = 5000 - at;
      const isMarked = view.marks.length > 0;
      return {
        specversion: '1.0',
        id: `muster/7/${index}`,
        source: '/muster/muster/1',
        type: isMarked ? 'io.muster.member.updated.v1' : `io.muster.member.${lower(view.status)}.v1`,
        subject: view.nodeId,
        time: new Date(view.changedAtUnixMs).toISOString(),
        datacontenttype: 'application/json',
        data: {
          from: isMarked || view.status !== 'HEALTHY' ? 'HEALTHY' : 'JOINING',
          to: view.status,
          member: { v: 1, ...record, index },
          silenceMs: null,
          ...(isMarked ? { update: 'drained by ada: new kernel' } : {}),
        },
      };
    });
}

const lower = <S extends string>(text: S): Lowercase<S> => text.toLowerCase() as Lowercase<S>;

/** The page of events that matches the query. */
export function pastOf(members: readonly MemberStatusView[], query: URLSearchParams): PastEvents {
  const [limit, before] = [Number(query.get('limit') ?? 100), Number(query.get('before') ?? Infinity)];
  const isMeant = (event: ClusterEvent): boolean =>
    'member' in event.data &&
    event.data.member.index < before &&
    (['nodeId', 'service', 'zone', 'status'] as const).every((part) => {
      const wanted = query.get(part);
      return wanted === null || ('member' in event.data && wanted.split(',').includes(event.data.member[part]));
    });
  const found = eventsOf(members, Infinity).filter(isMeant);
  const events = found.slice(0, limit);
  const last = events.at(-1)?.data;
  const nextBefore = found.length > limit && last !== undefined && 'member' in last ? last.member.index : null;
  return { events, nextBefore, missing: null };
}

export function historyOf(members: readonly MemberStatusView[], nowUnixMs: number): object {
  const fromUnixMs = nowUnixMs - 59 * MINUTE_MS;
  const count = (at: number, isMeant: (one: MemberStatusView) => boolean): number =>
    members.filter((one) => isMeant(one) && one.changedAtUnixMs <= fromUnixMs + at * MINUTE_MS).length;
  const steps = Array.from({ length: 60 }, (_, at) => at);
  const isBad = ({ status }: MemberStatusView): boolean => ['DOWN', 'SUSPECT', 'DEGRADED'].includes(status);
  return {
    fromUnixMs,
    stepMs: MINUTE_MS,
    notWell: steps.map((at) => (at < 4 ? null : at === 16 && members.length > 16 ? 1 : count(at, isBad))),
    down: steps.map((at) => (at < 4 ? null : count(at, ({ status }) => status === 'DOWN'))),
  };
}

/** What `coordinator-2` says of its group. */
export function groupOf(hasQuorum: boolean): object {
  return {
    cluster: 'muster',
    nodeId: 'coordinator-2',
    storeId: storeIdOf(2),
    clusterId: storeIdOf(9),
    state: hasQuorum ? 'leader' : 'candidate',
    detail: '',
    term: 7,
    leaderId: hasQuorum ? 'coordinator-2' : null,
    commitIndex: 5000,
    appliedIndex: 5000,
    lastIndex: 5000,
    snapshotIndex: 0,
    hasQuorum,
    contactAgeMs: hasQuorum ? 40 : 48_000,
    peers: [1, 2, 3].map((number) => ({
      nodeId: `coordinator-${number}`,
      storeId: storeIdOf(number),
      httpUrl: `http://127.0.0.1${number}:8081`,
      raftUrl: `raft://127.0.0.1${number}:7081`,
      voter: true,
      matchIndex: hasQuorum ? 5000 : null,
      silentMs: number === 2 ? null : hasQuorum ? 120 : 48_000,
      rttMs: hasQuorum && number !== 2 ? 0.8 : null,
    })),
  };
}

const storeIdOf = (number: number): string => `0b9d6f3e-5c1a-4e0b-8f5e-00000000000${number}`;
