/**
 * Which environment a service has, and which of its members are strays.
 *
 * A service keeps the environment that its first member named. So that a copy which happens to report first never locks
 * production out, a name that is more likely to be production replaces it, unless an operator has chosen the name.
 */
import type { MemberRecord } from '@muster/contracts';
import { isGone } from './member.js';
import { environmentIn } from './origin.js';

export interface ServiceEnvironment {
  /** Null while its members name none. */
  readonly name: string | null;
  /** An operator chose the name, so only an operator changes it. */
  readonly isChosen?: true;
}

type Named = Pick<MemberRecord, 'tags' | 'status'>;

/** These words count as a whole name, or as a part such as in `staging-2` and `eu_prod`. */
const BEFORE_PRODUCTION =
  /(?:^|[^a-z])(?:stag(?:e|ing)|stg|dev(?:el(?:op(?:ment)?)?)?|test(?:ing)?|qa|uat|ci|pr|local(?:host)?|preview|review|sandbox|integration|acceptance|demo|(?:pre|non)[^a-z]?prod(?:uction)?)(?![a-z])/;
const PRODUCTION = /(?:^|[^a-z])(?:prod(?:uction)?|prd|live)(?![a-z])/;

/** How likely the name is that of production. 0 to 3. */
function rankOf(name: string | null): number {
  if (name === null) return 1;
  if (BEFORE_PRODUCTION.test(name)) return 0;
  return PRODUCTION.test(name) ? 3 : 2;
}

/** Whether a member that names `name` belongs elsewhere. One that names none never does. */
export const isStray = (name: string | undefined, environment: ServiceEnvironment): boolean =>
  name !== undefined && name !== environment.name;

/** The environment of a service after a running member has named `name`. */
export function afterNaming(current: ServiceEnvironment | undefined, name: string | undefined): ServiceEnvironment {
  if (current === undefined) return { name: name ?? null };
  if (name === undefined || current.isChosen === true) return current;
  return rankOf(name) > rankOf(current.name) ? { name } : current;
}

/** Whether the service may follow its own members to any name, because nothing says that it is production. */
export const isProvisional = ({ name, isChosen }: ServiceEnvironment): boolean =>
  isChosen !== true && rankOf(name) <= rankOf(null);

/**
 * The environment of a service whose past is unknown: the name that is most likely production, and among equals the one
 * with the most running members. The result does not depend on the order of the members.
 */
export function likeliestEnvironment(members: readonly Named[]): ServiceEnvironment {
  const candidates = [...Map.groupBy(members, ({ tags }) => environmentIn(tags) ?? null)].map(([name, own]) => ({
    name,
    // One member without a name must not outweigh a whole staging fleet.
    rank: Math.max(rankOf(name), rankOf(null)),
    runningCount: own.filter(({ status }) => !isGone(status)).length,
  }));
  const [best] = candidates.toSorted(
    (a, b) => b.rank - a.rank || b.runningCount - a.runningCount || ((a.name ?? '') < (b.name ?? '') ? -1 : 1),
  );
  return { name: best?.name ?? null };
}
