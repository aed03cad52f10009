/** The severity that is due, by what the customers saw, against the one that was sent. */
import type { Severity } from '@muster/contracts';
import type { Cause } from './cause.js';
import { harmsOf, type Requests, USELESS_MS, type Window } from './harm.js';
import type { Sent } from './messages.js';

export const SEVERITY_VERDICTS = ['right', 'too low', 'too high', 'page without harm', 'harm cannot be seen'] as const;

export interface SeverityScore {
  readonly verdict: (typeof SEVERITY_VERDICTS)[number];
  /** Null for a harmless event, and where the harm cannot be seen. */
  readonly expected: Severity | null;
  /** From the fault until the first critical message. */
  readonly pagedSeconds: number | null;
}

export type Suffering = 'material' | 'slight' | 'none' | 'not measured';

const MATERIAL_SHARE = 0.1;
/** Fewer are a handful, whatever their share. */
const MATERIAL_COUNT = 10;

/** Where uselessly slow requests were not counted, the percentiles give a lower bound. */
function badCountOf({ requests, failed, slow, p50Ms = 0, p90Ms }: Requests): number {
  if (slow !== undefined) return failed + slow;
  return Math.max(failed, requests * (p50Ms >= USELESS_MS ? 0.5 : p90Ms >= USELESS_MS ? 0.1 : 0));
}

const isBad = (some: Requests, share: number): boolean =>
  badCountOf(some) >= Math.max(MATERIAL_COUNT, share * some.requests);

/** A harmless event changes what the customers ask for, so its jobs cannot be compared. */
export function sufferingOf(before: Window, during: Window, isFault: boolean): Suffering {
  const harms = harmsOf(before, during);
  if (isBad(during, MATERIAL_SHARE) || Object.values(during.routes ?? {}).some((route) => isBad(route, 0.5)))
    return 'material';
  if (isFault && (harms.backlog || harms.lag)) return 'material';
  if (during.requests === 0 || (isFault && [before, during].some(({ jobsPerSecond }) => jobsPerSecond === null)))
    return 'not measured';
  return badCountOf(during) > 0 || harms.latency ? 'slight' : 'none';
}

/** Null unless the fault states its severity, in place of the one that follows from what the customers saw. */
export function statedSufferingOf(cause: Cause | null): Suffering | null {
  if (cause?.mustPage) return 'material';
  return cause?.mustNotPage ? 'slight' : null;
}

interface Evidence {
  readonly suffering: Suffering;
  readonly isFault: boolean;
  readonly beganUnixMs: number;
  readonly repairedUnixMs: number;
  /** The open problems that were sent from the fault on. */
  readonly since: readonly Sent[];
  /** Those from before anything was wrong, and about a server for which nobody waits. */
  readonly unrelated: readonly Sent[];
}

/** Null for a harmless event that pages nobody. */
export function severityScoreOf(evidence: Evidence): SeverityScore | null {
  const { suffering, isFault, beganUnixMs, repairedUnixMs, since, unrelated } = evidence;
  const isPage = ({ severity }: Sent): boolean => severity === 'critical';
  const page = since.find(isPage);
  const expected = !isFault || suffering === 'not measured' ? null : suffering === 'material' ? 'critical' : 'warning';
  const pagedSeconds = page ? Math.round((page.atUnixMs - beganUnixMs) / 1000) : null;
  const score = (verdict: SeverityScore['verdict']): SeverityScore => ({ verdict, expected, pagedSeconds });
  if (unrelated.some(isPage) || (page && suffering === 'none')) return score('page without harm');
  if (!isFault && !page) return null;
  if (suffering === 'not measured') return score('harm cannot be seen');
  if (page && expected !== 'critical') return score('too high');
  const due = expected === 'critical' ? page : since[0];
  return score(due && due.atUnixMs <= repairedUnixMs ? 'right' : 'too low');
}
