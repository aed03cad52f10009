/**
 * Which members fail their readiness probe, so that a plain Service stops sending to them (ADR 030). The leader calls
 * `evaluate` once a second. Nothing here is stored: an ejection lasts only while the leader repeats it.
 */
import type { MemberRecord, OutlierMessage, Results } from '@muster/contracts';
import { isInRotation } from '@muster/membership';
import { knownOf, standsOut, type Tally } from './result-history.js';

type Member = Pick<MemberRecord, 'nodeId' | 'incarnation' | 'service' | 'status' | 'marks' | 'failing'>;

export interface Ejection {
  readonly member: Member;
  readonly message: OutlierMessage;
  /** Present when an ejection begins: the time until the member is tried again. */
  readonly pauseMs?: number;
}

/** The results of a member and of its healthy peers, since it was seen failing. */
interface Comparison {
  readonly sinceMs: number;
  own: Tally;
  peers: Tally;
  /** Its callers were made to reconnect, so it may get no more requests. */
  isDisconnected: boolean;
}

interface Tracked {
  member: Member;
  totals: Results | undefined;
  /** Since the evaluation before. */
  latest: Tally;
  comparison: Comparison | null;
  ejections: number;
  untilMs: number;
}

/** How long an agent obeys one ejection message. */
const MESSAGE_MS = 4000;
const PAUSE_MS = { first: 15_000, max: 300_000 };
/** After this long in service, the next pause is the shortest again. */
const FORGIVEN_MS = 600_000;
const COMPARISON_MS_MAX = 30_000;
/** Peers that get no request for this long are idle because callers keep their connections. */
const IDLE_PEERS_MS = 1500;
const FAILURES_MIN = 3;
const NOTHING: Tally = { count: 0, failed: 0 };

export class OutlierEjection {
  private tracked = new Map<string, Tracked>();

  /** `sinceMs`: when this coordinator became the leader. */
  constructor(private readonly sinceMs: number) {}

  /** `resultsOf` gives the totals of the latest heartbeat, or nothing if that is old. */
  evaluate(members: readonly Member[], resultsOf: (member: Member) => Results | undefined, nowMs: number): Ejection[] {
    const probed = new Set(members.filter((one) => resultsOf(one)?.isEjected !== undefined).map((one) => one.service));
    const all = members.filter(({ service }) => probed.has(service)).map((one) => this.track(one, resultsOf(one)));
    this.tracked = new Map(all.map((one) => [one.member.nodeId, one]));
    // The ejections of the previous leader have to expire first, or both together could exceed half of a service.
    if (nowMs - this.sinceMs < MESSAGE_MS) return [];
    return [...Map.groupBy(all, ({ member }) => member.service).values()].flatMap((some) => ofService(some, nowMs));
  }

  private track(member: Member, totals: Results | undefined): Tracked {
    const known = this.tracked.get(member.nodeId);
    if (known?.member.incarnation !== member.incarnation)
      return { member, totals, latest: NOTHING, comparison: null, ejections: 0, untilMs: -Infinity };
    const latest = totals === undefined || known.totals === undefined ? NOTHING : added(totals, known.totals, -1);
    return Object.assign(known, { member, totals, latest });
  }
}

function ofService(all: readonly Tracked[], nowMs: number): Ejection[] {
  const isFailing = ({ member, untilMs }: Tracked): boolean => member.failing !== undefined || nowMs < untilMs;
  const healthy = all.filter((one) => isInRotation(one.member) && !isFailing(one) && one.totals?.isEjected !== true);
  const failing = all.filter((one) => !['DOWN', 'LEFT'].includes(one.member.status) && isFailing(one));
  // If most members fail, the cause is shared. This also readmits outliers when their peers die.
  const isShared = failing.length > healthy.length;
  const peers = healthy.reduce((sum, { latest }) => added(sum, knownOf(latest)), NOTHING);
  return all.flatMap((one) => {
    const { member, totals } = one;
    if (!isShared && member.failing?.cause === 'errors' && totals?.isEjected !== undefined)
      return ofOutlier(one, peers, nowMs);
    const wasEjected = nowMs < one.untilMs;
    Object.assign(one, { comparison: null, untilMs: Math.min(one.untilMs, nowMs) });
    return wasEjected ? [{ member, message: messageOf(false, 0) }] : [];
  });
}

function ofOutlier(one: Tracked, ofPeers: Tally, nowMs: number): Ejection[] {
  const { member, latest, comparison } = one;
  if (nowMs < one.untilMs) return [{ member, message: messageOf(true, one.untilMs - nowMs) }];
  if (comparison === null || nowMs - comparison.sinceMs > COMPARISON_MS_MAX) {
    // Only later results of the peers count: their present ones may be from before a shared failure.
    one.comparison = latest.failed > 0 ? { sinceMs: nowMs, own: NOTHING, peers: NOTHING, isDisconnected: false } : null;
    return [];
  }
  const own = (comparison.own = added(comparison.own, latest));
  // Successes of the peers at other times may only mean that a shared failure has ended.
  if (latest.failed > 0 || ofPeers.failed > 0 || comparison.isDisconnected)
    comparison.peers = added(comparison.peers, ofPeers);
  const { peers } = comparison;
  if (own.failed < FAILURES_MIN) return [];
  if (!standsOut(own.failed / (own.count + 1), peers)) {
    const arePeersIdle = peers.count === 0 && nowMs - comparison.sinceMs >= IDLE_PEERS_MS;
    comparison.isDisconnected ||= arePeersIdle;
    return arePeersIdle ? [{ member, message: messageOf(false, MESSAGE_MS) }] : [];
  }
  const ejections = nowMs - one.untilMs > FORGIVEN_MS ? 0 : one.ejections;
  const pauseMs = Math.min(PAUSE_MS.max, PAUSE_MS.first * 2 ** ejections);
  Object.assign(one, { comparison: null, ejections: ejections + 1, untilMs: nowMs + pauseMs });
  return [{ member, message: messageOf(true, pauseMs), pauseMs }];
}

const messageOf = (isEjected: boolean, forMs: number): OutlierMessage => ({
  v: 1,
  kind: 'outlier',
  isEjected,
  forMs: Math.ceil(Math.min(forMs, MESSAGE_MS)),
});

/** Never negative, even if the totals of a faulty sender fall. */
const added = (one: Tally, other: Tally, sign = 1): Tally => ({
  count: Math.max(0, one.count + sign * other.count),
  failed: Math.max(0, one.failed + sign * other.failed),
  unknown: Math.max(0, (one.unknown ?? 0) + sign * (other.unknown ?? 0)),
});
