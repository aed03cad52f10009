/** Fake members for the situations that the page has to show. Pure. */
import type { Brake, ClusterStatus, MemberStatusView, Reason } from '@muster/contracts';
import { reasonFields } from '@muster/explain';

export const SCENES = ['failures', 'well', 'brake', 'noquorum', 'lost', 'empty', 'odd', 'cause', 'oncall'] as const;
export type Scene = (typeof SCENES)[number];

export interface Fleet {
  readonly scene?: Scene;
  readonly members: Map<string, MemberStatusView>;
  readonly brakes: Brake[];
  readonly hasQuorum: boolean;
  readonly leaderId: string | null;
}

const ZONES = ['zone-a', 'zone-b', 'zone-c'];
const FEW = ['gateway', 'orders', 'billing', 'consumer'];
const MANY = ['gateway', 'catalog', 'orders', 'billing', 'search', 'ledger', 'mailer', 'consumer'];
const SHOP = ['gateway', 'orders', 'billing', 'web-storefront', 'search', 'ledger', 'consumer'];
/** The tag `calls` of some services. */
const CALLS: Readonly<Record<string, string>> = { orders: 'billing,catalog', billing: 'ledger', search: 'catalog' };
const HOUR_MS = 3_600_000;
/** An incarnation is the start time in milliseconds since 1970, times this factor. */
const INCARNATIONS_PER_MS = 1024;

/** Loopback addresses, so that no request leaves the machine. */
const addressOf = (zone: string, at: number, port: number): string =>
  `127.0.${ZONES.indexOf(zone) + 1}.${(at % 250) + 1}:${port}`;

/** `count` members in three zones. */
export function fleetOf(count: number, scene: Scene, nowUnixMs: number): Fleet {
  const services = scene === 'cause' || scene === 'oncall' ? SHOP : count <= 16 ? FEW : MANY;
  const members = new Map<string, MemberStatusView>();
  for (let at = 0; at < (scene === 'empty' ? 0 : count); at += 1) {
    const service = services[at % services.length] ?? '';
    const zone = ZONES[Math.floor(at / services.length) % ZONES.length] ?? '';
    const nodeId = `${service}-${Math.floor(at / services.length) + 1}`;
    members.set(nodeId, memberOf(nodeId, service, zone, at, nowUnixMs));
  }
  const fleet = {
    scene,
    members,
    brakes: [],
    hasQuorum: scene !== 'noquorum',
    leaderId: scene === 'noquorum' ? null : 'coordinator-2',
  };
  return SET_UP[scene](fleet, nowUnixMs) ?? fleet;
}

function memberOf(nodeId: string, service: string, zone: string, at: number, nowUnixMs: number): MemberStatusView {
  return {
    nodeId,
    incarnation: (nowUnixMs - 50 * HOUR_MS - at * 1000) * INCARNATIONS_PER_MS,
    status: 'HEALTHY',
    ...reasonFields({ kind: 'stable', forMs: 30000 }),
    service,
    zone,
    tags: { version: '1.4.2', ...(CALLS[service] === undefined ? {} : { calls: CALLS[service] }) },
    resources: { cores: 4, memoryBytes: 8 * 1024 ** 3 },
    httpUrl: `http://${addressOf(zone, at, 9000)}`,
    probeUrl: `tcp://${addressOf(zone, at, 9001)}`,
    marks: [],
    changedAtUnixMs: nowUnixMs - 2 * HOUR_MS - at * 1000,
    index: at + 1,
    term: 7,
    healthScore: 90 + ((at * 7) % 11),
    healthTerms: termsOf(90 + ((at * 7) % 11)),
    phiScore: 0.3,
    lastHeartbeatTime: new Date(nowUnixMs).toISOString(),
    vitals: {
      cpuProcess: 0.2,
      cpuHost: 0.3,
      memory: 0.5,
      eventLoopDelayMs: 4,
      errorRate: 0,
      checks: [{ name: 'database', ok: true }],
    },
  };
}

const TERMS = [
  ['heartbeat', 0.25],
  ['cpu', 0.15],
  ['memory', 0.15],
  ['eventLoop', 0.15],
  ['errors', 0.15],
  ['checks', 0.15],
] as const;

type Facts = Partial<MemberStatusView> & { readonly ageS?: number };
type Parts = { members: Map<string, MemberStatusView>; hasQuorum: boolean; leaderId: string | null };

/** Does nothing if the fleet has no such member. */
function set({ members }: Parts, nodeId: string, { ageS = 0, ...facts }: Facts, nowUnixMs: number): void {
  const member = members.get(nodeId);
  if (member !== undefined) members.set(nodeId, { ...member, changedAtUnixMs: nowUnixMs - ageS * 1000, ...facts });
}

export const CRASHED: Reason = {
  kind: 'crashed',
  seenBy: ['coordinator-1 and coordinator-2'],
  hasHungUp: true,
  silenceMs: 0,
};
const lowered = (values: Readonly<Record<string, number>>): MemberStatusView['healthTerms'] =>
  TERMS.map(([name, weight]) => ({ name, weight, value: values[name] ?? 1 }));

/** Health terms of a healthy member. The missing points are attributed to load. */
export function termsOf(score: number): MemberStatusView['healthTerms'] {
  const each = Math.max(0, 1 - (100 - score) / 45);
  return lowered({ cpu: each, memory: each, eventLoop: each });
}

const SET_UP: Readonly<Record<Scene, (fleet: Parts, nowUnixMs: number) => Fleet | undefined>> = {
  oncall: () => undefined,
  cause: (fleet, now) => {
    for (const nodeId of ['orders-1', 'orders-2'])
      set(fleet, nodeId, { status: 'DOWN', healthScore: 0, ...reasonFields(CRASHED), ageS: 92 }, now);
    return undefined;
  },
  well: () => undefined,
  empty: () => undefined,
  noquorum: () => undefined,
  failures: (fleet, now) => {
    const isFew = fleet.members.size <= 16;
    set(
      fleet,
      isFew ? 'billing-2' : 'billing-4',
      { status: 'DOWN', healthScore: 0, ...reasonFields(CRASHED), ageS: 12 },
      now,
    );
    set(
      fleet,
      'search-11',
      {
        status: 'DOWN',
        healthScore: 0,
        ...reasonFields({
          kind: 'silent',
          seenBy: ['coordinator-1', 'coordinator-2 and orders-3'],
          hasHungUp: false,
          silenceMs: 15000,
          phi: 41.2,
        }),
        ageS: 94,
      },
      now,
    );
    set(
      fleet,
      'ledger-2',
      {
        status: 'SUSPECT',
        healthScore: 41,
        ...reasonFields({ kind: 'stalled', seenBy: ['coordinator-2 and gateway-1'], silenceMs: 0 }),
        ageS: 5,
        healthTerms: lowered({ heartbeat: 0.07 }),
        healthGate: { factor: 0.535, by: 'heartbeat' },
        next: { status: 'DOWN', atUnixMs: now + 8000 },
      } as Facts,
      now,
    );
    const { vitals } = [...fleet.members.values()][0] ?? {};
    if (vitals === undefined || vitals === null) return undefined;
    const checks = [{ name: 'database', ok: false, detail: 'connection refused' }];
    set(
      fleet,
      'orders-9',
      {
        status: 'DEGRADED',
        healthScore: 69,
        ...reasonFields({
          kind: 'score',
          score: 69,
          symptom: { kind: 'check', name: 'database', detail: 'connection refused' },
        }),
        healthTerms: lowered({ checks: 0.5 }),
        healthGate: { factor: 0.75, by: 'checks' },
        vitals: { ...vitals, checks },
        ageS: 340,
      },
      now,
    );
    set(
      fleet,
      'catalog-7',
      {
        status: 'DEGRADED',
        healthScore: 64,
        ...reasonFields({ kind: 'score', score: 64, symptom: { kind: 'cpu', reading: 0.97 } }),
        healthTerms: lowered({ cpu: 0, eventLoop: 0.1, memory: 0.5 }),
        vitals: { ...vitals, cpuHost: 0.97, eventLoopDelayMs: 455, memory: 0.9 },
        ageS: 1210,
      },
      now,
    );
    const arrival = { status: 'JOINING', healthScore: 97, next: { status: 'HEALTHY', atUnixMs: now + 9000 } } as const;
    set(
      fleet,
      isFew ? 'orders-3' : 'billing-1',
      {
        ...arrival,
        ...reasonFields(isFew ? { kind: 'returned', after: 'DOWN' } : { kind: 'restarted' }),
        ageS: 21,
      } as Facts,
      now,
    );
    set(fleet, 'mailer-3', { marks: ['draining'], ageS: 130 }, now);
    if (fleet.members.size > 300)
      for (const at of [13, 16, 19, 22, 25, 31])
        set(
          fleet,
          `search-${at}`,
          {
            status: 'DEGRADED',
            healthScore: 62,
            ...reasonFields({ kind: 'score', score: 62, symptom: { kind: 'eventLoop', reading: 510 } }),
            healthTerms: lowered({ eventLoop: 0, cpu: 0.1, memory: 0.4 }),
            vitals: { ...vitals, cpuHost: 0.93, memory: 0.92, eventLoopDelayMs: 500 + at },
            ageS: 200 + at,
          },
          now,
        );
    return undefined;
  },
  brake: (fleet, now) => {
    const own = [...fleet.members.values()].filter(({ zone, service }) => zone === 'zone-b' && service !== 'gateway');
    const silent = own.map(({ nodeId }) => nodeId).toSorted();
    for (const nodeId of silent)
      set(
        fleet,
        nodeId,
        {
          status: 'SUSPECT',
          healthScore: 30,
          ...reasonFields({ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 2500, phi: 9.1 }),
          ageS: 38,
        },
        now,
      );
    const all = [...fleet.members.values()].filter(({ zone }) => zone === 'zone-b').length;
    const why = reasonFields({ kind: 'mass-silence', silent: silent.length, members: all, zone: 'zone-b' });
    return {
      ...fleet,
      brakes: [{ zone: 'zone-b', ...why, sinceUnixMs: now - 38_000, holdsUntilUnixMs: now + 22_000, nodeIds: silent }],
    };
  },
  lost: (fleet, now) => {
    for (const { nodeId, service } of fleet.members.values())
      if (service === 'billing')
        set(fleet, nodeId, { status: 'DOWN', healthScore: 0, ...reasonFields(CRASHED), ageS: 9 }, now);
    return undefined;
  },
  odd: (fleet, now) => {
    const long = `orders-${'x'.repeat(121)}`;
    const zones = ['<img src=x onerror=alert(1)>', 'منطقة الشرق', 'z'.repeat(64)];
    for (const { nodeId, zone } of fleet.members.values())
      set(fleet, nodeId, { zone: zones[ZONES.indexOf(zone)] ?? zone }, now);
    fleet.members.set(long, {
      ...memberOf(long, 's'.repeat(63), zones[2] ?? '', 3, now),
      status: 'DOWN',
      healthScore: 0,
      ...reasonFields({ kind: 'operator', action: 'evict', by: '<b>ada</b>', comment: '"sick" ‮neddih' }),
    });
    set(
      fleet,
      'billing-1',
      {
        status: 'DEGRADED',
        ...reasonFields({ kind: 'score', score: 40, symptom: { kind: 'check', name: '<script>', detail: '' } }),
        ageS: 80,
      },
      now,
    );
    return undefined;
  },
};

export function statusOf({ members, brakes, hasQuorum, leaderId }: Fleet, index: number): ClusterStatus {
  const all = [...members.values()];
  return {
    cluster: 'muster',
    totalNodes: all.filter(({ status }) => status !== 'DOWN' && status !== 'LEFT').length,
    healthyNodes: all.filter(({ status }) => status === 'HEALTHY').length,
    hasQuorum,
    leaderId,
    index,
    term: 7,
    ageMs: hasQuorum ? 0 : 48_000,
    brakes,
    membership: Object.fromEntries(members),
  };
}
