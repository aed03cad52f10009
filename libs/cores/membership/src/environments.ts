/**
 * What the name of an environment says, and which members of a service are strays. A service gets the environment that
 * its first member names, and `succession.ts` says when another replaces it.
 */
import type { MemberRecord } from '@muster/contracts';
import { isGone } from './member.js';
import { environmentIn } from './origin.js';

export interface ServiceEnvironment {
  /** Null while its members name none. */
  readonly name: string | null;
  /** An operator chose the name, so only an operator changes it. */
  readonly isChosen?: true;
  /** The last member of this name that is no longer listed had left, and not failed. From state version 7 on. */
  readonly isVacated?: true;
  /** The name before a rollout, and the agreed time at which the service left it. From state version 7 on. */
  readonly former?: { readonly name: string; readonly leftAtMs: number };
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

export const isPlainlyNotProduction = (name: string | null): boolean => rankOf(name) === 0;

/** Whether `name` is more likely that of production than `other`. */
export const outranks = (name: string | null, other: string | null): boolean => rankOf(name) > rankOf(other);

/** Whether a member that names `name` belongs elsewhere. One that names none never does. */
export const isStray = (name: string | undefined, environment: ServiceEnvironment): boolean =>
  name !== undefined && name !== environment.name;

/**
 * The environment of a service after a running member has named `name`, judged by the names alone. State version 6 applies
 * this to every service, and later ones only to a service whose environment is provisional.
 */
export function afterNaming(current: ServiceEnvironment | undefined, name: string | undefined): ServiceEnvironment {
  if (current === undefined) return { name: name ?? null };
  if (name === undefined || current.isChosen === true) return current;
  return outranks(name, current.name) ? { name } : current;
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
