/** A made-up past for a fleet, answered as a consumer would: 45 days, with crashes, outages and a gap. */
import type { MemberStatus, MemberStatusView, Reason } from '@muster/contracts';
import { reasonFields } from '@muster/explain';
import { memberHistory, membersAt, serviceHistory, servicesHistory, type StoredChange } from '@muster/history';
import { CRASHED } from './fleet.ts';

const HOUR_MS = 3_600_000;
const AGE_HOURS = 45 * 24;

/** Null for any other path. */
export function historyAnswer(
  members: readonly MemberStatusView[],
  path: string,
  query: URLSearchParams,
): object | null {
  const [, kind, name] = /^\/history\/(\w+)(?:\/(.+))?$/.exec(path) ?? [];
  if (kind === undefined) return null;
  const nowUnixMs = Date.now();
  const ago = (hours: number): number => nowUnixMs - hours * HOUR_MS;
  const time = (parameter: string, fallback: string): number => {
    const text = query.get(parameter) ?? fallback;
    return /^\d+[hd]$/.test(text) ? ago(Number.parseInt(text) * (text.endsWith('d') ? 24 : 1)) : Date.parse(text);
  };
  const terms = [
    { source: '', fromUnixMs: ago(AGE_HOURS), toUnixMs: ago(540) },
    { source: '', fromUnixMs: ago(500), toUnixMs: nowUnixMs },
  ];
  const stored = { changes: members.flatMap(changesOf), terms, keptFromUnixMs: 0, nowUnixMs };
  if (kind === 'at') return membersAt(stored, time('time', '0h'));
  const period = {
    fromUnixMs: time('from', '24h'),
    toUnixMs: time('to', '0h'),
    stepCount: Number(query.get('steps')),
    limit: Number(query.get('limit')),
  };
  if (name === undefined) return servicesHistory(stored, period);
  return (kind === 'members' ? memberHistory : serviceHistory)(decodeURIComponent(name), stored, period);
}

const startedUnixMs = Date.now();

function changesOf({ nodeId, service, zone }: MemberStatusView, at: number): StoredChange[] {
  const crashes = [...(at % 3 === 0 ? [30.5 + ((at * 97) % 450)] : []), ...(service === 'billing' ? [200, 9] : [])];
  const steps = crashes
    .toSorted((one, other) => other - one)
    .flatMap((hours): [number, MemberStatus, Reason][] => [
      [hours, 'DOWN', CRASHED],
      [hours - 0.2, 'JOINING', { kind: 'returned', after: 'DOWN' }],
      [hours - 0.21, 'HEALTHY', { kind: 'stable', forMs: 30_000 }],
    ]);
  steps.unshift([AGE_HOURS, 'HEALTHY', { kind: 'first-heartbeat' }]);
  return steps.map(([hours, to, reason], index) => ({
    atUnixMs: startedUnixMs - Math.round(hours * HOUR_MS),
    nodeId,
    service,
    zone,
    from: steps[index - 1]?.[1] ?? null,
    to,
    marks: [],
    ...reasonFields(reason),
    source: '',
    incarnation: 1,
    index,
    ordinal: 0,
    isSnapshot: false,
  }));
}
