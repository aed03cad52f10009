/** Fake members for the situations that the page has to show. Pure. */
import type { Brake, ClusterStatus, MemberStatusView } from '@muster/contracts';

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
    reason: 'stable for 30.0 s',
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

export const CRASHED =
  'process is gone: its lane was closed, connection refused, as coordinator-1 and coordinator-2 saw, last heard 0.4 s ago';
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
      set(fleet, nodeId, { status: 'DOWN', healthScore: 0, reason: CRASHED, ageS: 92 }, now);
    return undefined;
  },
  well: () => undefined,
  empty: () => undefined,
  noquorum: () => undefined,
  failures: (fleet, now) => {
    const isFew = fleet.members.size <= 16;
    set(fleet, isFew ? 'billing-2' : 'billing-4', { status: 'DOWN', healthScore: 0, reason: CRASHED, ageS: 12 }, now);
    set(
      fleet,
      'search-11',
      {
        status: 'DOWN',
        healthScore: 0,
        reason: 'no beat for 15.0 s (phi 41.2), no answer to coordinator-1, coordinator-2 and orders-3',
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
        reason:
          'process does not run: connection accepted and not answered, as coordinator-2 and gateway-1 saw, last heard 2.7 s ago',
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
        reason: 'health score 69: the check "database" fails: connection refused',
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
        reason: 'health score 64: its CPU is 97% busy',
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
      { ...arrival, reason: isFew ? 'back after DOWN' : 'restarted', ageS: 21 } as Facts,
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
            reason: 'health score 62: its event loop is late by 510 ms',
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
      set(fleet, nodeId, { status: 'SUSPECT', healthScore: 30, reason: 'no beat for 2.5 s (phi 9.1)', ageS: 38 }, now);
    const all = [...fleet.members.values()].filter(({ zone }) => zone === 'zone-b').length;
    const reason = `${silent.length} of ${all} members of zone-b are silent at once`;
    return {
      ...fleet,
      brakes: [{ zone: 'zone-b', reason, sinceUnixMs: now - 38_000, holdsUntilUnixMs: now + 22_000, nodeIds: silent }],
    };
  },
  lost: (fleet, now) => {
    for (const { nodeId, service } of fleet.members.values())
      if (service === 'billing') set(fleet, nodeId, { status: 'DOWN', healthScore: 0, reason: CRASHED, ageS: 9 }, now);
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
      reason: 'evicted by <b>ada</b>: "sick" \u202Eneddih',
    });
    set(
      fleet,
      'billing-1',
      { status: 'DEGRADED', reason: 'health score 40: the check "<script>" fails', ageS: 80 },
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
