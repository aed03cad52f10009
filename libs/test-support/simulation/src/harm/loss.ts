/** Describes a loss of good work in the last hop, and draws one. */
import type { SeededRandom } from '../seeded-random.js';
import { getLastHop, type Operation, pick, type System } from './system.js';

/**
 * How the lost work shows:
 * - `failure`: the route answers 500, or the handler throws.
 * - `refusal`: the route answers 4xx, or the handler sends an error reply.
 * - `redirect`: the route answers 3xx, and no success follows anywhere.
 * - `hanging`: the work begins, and never ends.
 * - `missing-reply`: the handler succeeds, and its reply never reaches the caller.
 * - `unreached`: the caller's requests never reach the hop. With a release, the hop has dropped their patterns.
 * - `store-down` and `store-locked`: the hop fails, because its store refuses connections, or does not answer.
 * - `absent`: the requests do not arrive.
 */
export type Form =
  | 'failure'
  | 'refusal'
  | 'redirect'
  | 'hanging'
  | 'missing-reply'
  | 'unreached'
  | 'store-down'
  | 'store-locked'
  | 'absent';

/** What comes with refusals, and shows that they are not intended. */
export type Evidence = 'failed-call' | 'new-error' | 'release';

export interface Loss {
  readonly form: Form;
  /** Only refusals and redirects use it. */
  readonly status: number;
  readonly evidence: Evidence | undefined;
  /** The names of the operations that lose work. */
  readonly names: readonly string[];
  /** The share of their good work that is lost. It is one of `SHARES`. */
  readonly share: number;
}

/** None is near three quarters, so chance never decides whether a refusal counts as that of a part. */
export const SHARES = [0.1, 0.16, 0.25, 1 / 3, 0.5, 0.9, 1];

export const listPresentForms = (system: System): Form[] => [
  'failure',
  'refusal',
  'refusal',
  'hanging',
  getLastHop(system).hasHandlers ? 'missing-reply' : 'redirect',
];

export function drawLoss(random: SeededRandom, system: System, forms: readonly Form[], shareMin: number): Loss {
  const form = pick(random, forms);
  const refusals = getLastHop(system).hasHandlers ? [400, 400, 404] : [400, 401, 403, 404, 409, 429];
  const isEverywhere = form !== 'absent' && random.chance(0.2);
  const shares = SHARES.filter((share) => share >= shareMin);
  return {
    form,
    status: pick(random, form === 'redirect' ? [301, 302, 302, 307] : refusals),
    evidence:
      form === 'refusal' && random.chance(0.4) ? pick(random, ['failed-call', 'new-error', 'release']) : undefined,
    names: system.operations.slice(0, isEverywhere ? Infinity : 1).map(({ name }) => name),
    // A part of the requests that stays away is only another mix of traffic.
    share: form === 'absent' ? 1 : pick(random, shares),
  };
}

export const isHit = ({ names }: Loss, { name }: Operation): boolean => names.includes(name);

/** True if the lost work gets an answer that is no failure. */
export const isAnswered = ({ form }: Loss): boolean => form === 'refusal' || form === 'redirect';

export function formatLoss(loss: Loss): string {
  const { form, status, evidence, names, share } = loss;
  const how = `${form}${isAnswered(loss) ? ` ${status}` : ''}${evidence ? ` with ${evidence}` : ''}`;
  return `${Math.round(100 * share)}% of ${names.length > 1 ? 'all operations' : names[0]} lost as ${how}`;
}
