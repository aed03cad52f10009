/** Finds members that are judged together and should not be: those of several environments, or of different programs. */
import type { MemberRecord } from '@muster/contracts';
import { environmentIn, namespaceIn, programIn } from './origin.js';

export type Tagged = Pick<MemberRecord, 'service' | 'tags' | 'httpUrl'> &
  Partial<Pick<MemberRecord, 'status' | 'isReplaced'>>;

export interface Mixture {
  readonly kind: keyof typeof ORIGINS;
  /** Undefined if it is one of the whole cluster. */
  readonly service: string | undefined;
  /** Two or more, sorted. */
  readonly origins: readonly string[];
}

const ORIGINS = {
  environment: ({ tags }: Tagged): string => `in ${environmentIn(tags) ?? 'an unnamed environment'}`,
  namespace({ tags }: Tagged): string {
    const namespace = namespaceIn(tags);
    if (namespace) return `in the namespace ${namespace}`;
    // An agent that names its program would also have noticed a pod.
    return namespace === undefined && programIn(tags) ? 'outside Kubernetes' : 'in no known namespace';
  },
  program: ({ tags }: Tagged): string => `in ${programIn(tags) ?? 'an unknown program'}`,
};

/** `in staging`, `outside Kubernetes`, `in dist/web.js`. */
export const originOf = (member: Tagged, { kind }: Mixture): string => ORIGINS[kind](member);

/** Equal for members that `mixturesOf` cannot tell apart. */
export const mixtureKeyOf = (member: Tagged): string =>
  [member.service, member.httpUrl === null, ...Object.values(ORIGINS).map((of) => of(member))].join('\n');

function mixtureOf(kind: Mixture['kind'], service: string | undefined, members: readonly Tagged[]): Mixture[] {
  const origins = [...new Set(members.map(ORIGINS[kind]))].sort();
  return origins.length > 1 ? [{ kind, service, origins }] : [];
}

const hasEnvironment = ({ tags }: Tagged): boolean => environmentIn(tags) !== undefined;
const hasNamespace = ({ tags }: Tagged): boolean => namespaceIn(tags) !== undefined;

function ofService(service: string, members: readonly Tagged[]): Mixture[] {
  // An agent in the application's code names no program, so its silence is no difference.
  const knowing = (has: (one: Tagged) => boolean): Tagged[] => members.filter((one) => has(one) || programIn(one.tags));
  // Members that name the same environment may run anywhere.
  const places = members.some(hasEnvironment)
    ? mixtureOf('environment', service, knowing(hasEnvironment))
    : mixtureOf('namespace', service, members.some(hasNamespace) ? knowing(hasNamespace) : []);
  // A server and a worker without a port are judged apart already.
  const named = members.filter(({ tags }) => programIn(tags));
  const roles = [true, false].map((isServer) => named.filter(({ httpUrl }) => (httpUrl !== null) === isServer));
  // A laptop often runs the source of what production runs compiled.
  return [...places, ...roles.flatMap((own) => mixtureOf('program', service, own))].slice(0, 1);
}

/** One for each service at most, and then that of the cluster. Different services may have different namespaces. */
export function mixturesOf(all: readonly Tagged[], onlyService?: string): Mixture[] {
  const members = all.filter(({ status, isReplaced }) => status !== 'LEFT' && isReplaced !== true);
  const asked = members.filter(({ service }) => service === (onlyService ?? service));
  const own = [...Map.groupBy(asked, ({ service }) => service)].flatMap((entry) => ofService(...entry));
  return [...own, ...mixtureOf('environment', undefined, members.filter(hasEnvironment))];
}

/** The one that concerns this member; an environment matters more than a program. */
export function mixtureAround(member: Tagged, mixtures: readonly Mixture[]): Mixture | undefined {
  const own = mixtures.filter(({ service }) =>
    service === undefined ? hasEnvironment(member) : service === member.service,
  );
  return own.find(({ kind }) => kind !== 'program') ?? own[0];
}

/** For lists: without the mixture of the cluster if that of a service says the same. */
export const distinctMixtures = (mixtures: readonly Mixture[]): Mixture[] =>
  mixtures.filter(
    (one) => one.service !== undefined || mixtures.find(({ origins }) => origins.join() === one.origins.join()) === one,
  );
