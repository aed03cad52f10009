/** What a health check found, in sentences. Pure. */
import type { FleetHealth } from '@muster/contracts';
import { asSentence, formatCount, type State } from '@muster/explain';

type Node = FleetHealth['nodes'][number];

const OVERALL = {
  healthy: ['healthy', 'healthy'],
  degraded: ['degraded', 'degraded'],
  critical: ['down', 'critical'],
} as const;

export function answerOf({ overall, backend, nodes, failover }: FleetHealth): {
  status: readonly [State, string];
  rest: string;
} {
  const spare = Math.max(0, failover.healthy_nodes - 1);
  const rest = !backend.connected
    ? `${says({ ...backend, host: '' }, 'is', 'are')} not responding.`
    : backend.error !== null
      ? asSentence(backend.error)
      : failover.healthy_nodes === 0
        ? 'No gateway is healthy.'
        : spare === 0
          ? nodes.length === 1
            ? 'It is the only one, so there is no failover.'
            : 'Only one gateway is healthy, so there is no failover.'
          : `The cluster can lose ${spare} of ${formatCount(nodes.length, 'gateway')}.`;
  // The API calls every single gateway degraded, but one may be all that is wanted.
  if (nodes.length === 1 && overall === 'degraded' && backend.error === null) return { status: OVERALL.healthy, rest };
  return { status: OVERALL[overall], rest };
}

/** Display names of the backends, and whether each is plural. */
const BACKENDS: Readonly<Record<string, readonly [string, isMany?: true]>> = {
  redis: ['Redis server'],
  sqlite: ['SQLite file'],
  file: ['shared folder'],
  coordinators: ['coordinators', true],
};

/** `The Redis server at 10.0.0.9:6379 responds`. */
function says({ type, host }: FleetHealth['backend'], one: string, many: string): string {
  const [name, isMany] = BACKENDS[type] ?? [type];
  return `The ${name}${host === '' ? '' : ` at ${host}`} ${isMany === true ? many : one}`;
}

export interface Finding {
  readonly name: string;
  readonly state: State;
  readonly text: string;
  readonly more: string;
}

export function findingsOf({ backend, nodes, sync, failover }: FleetHealth): Finding[] {
  return [
    {
      name: 'Backend',
      state: backend.connected ? (backend.error === null ? 'healthy' : 'degraded') : 'down',
      text: backend.connected
        ? `${says(backend, 'responds', 'respond')}${backend.latency_ms === null ? '' : ` in ${backend.latency_ms === 0 ? 'less than 1' : backend.latency_ms} ms`}.`
        : `${says(backend, 'is', 'are')} not responding.`,
      more: backend.error === null ? '' : asSentence(backend.error),
    },
    {
      name: 'Data sync',
      state: sync.synced ? 'healthy' : 'down',
      text: sync.synced
        ? nodes.length > 1
          ? 'What this gateway writes, the others read.'
          : 'What this gateway writes can be read back.'
        : 'What this gateway wrote could not be read back.',
      more: `${sync.error === null ? asSentence(sync.details) : asSentence(sync.error)} ${sync.session_count === 0 ? 'Nobody is' : formatCount(sync.session_count, 'person is', 'people are')} signed in.`,
    },
    {
      name: 'Failover',
      state: failover.ready ? 'healthy' : 'degraded',
      text: failover.ready
        ? `Ready: requests are still served after the loss of ${formatCount(failover.healthy_nodes - 1, 'gateway')}.`
        : 'Not ready: start a second gateway.',
      more: '',
    },
  ];
}

const STATES: Readonly<Record<Node['status'], State>> = { healthy: 'healthy', degraded: 'degraded', offline: 'down' };
export const stateOfNode = ({ status }: Node): State => STATES[status];

/** Times without a zone are UTC. Milliseconds since 1970. */
export const unixMsOf = (text: string): number =>
  Date.parse(/Z$|[+-]\d\d:\d\d$/.test(text) ? text : `${text.replace(' ', 'T')}Z`);

const UNITS: Readonly<Record<string, string>> = { s: 'second', m: 'minute', h: 'hour', d: 'day' };

/** `4d` as `4 days`. */
export function formatUptime(text: string): string {
  const [, count, unit = ''] = /^(\d+)([smhd])$/.exec(text) ?? [];
  return count === undefined ? text : formatCount(Number(count), UNITS[unit] ?? unit);
}
