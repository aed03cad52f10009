/** Builds the tags that say which release a process runs, and in which environment. */
import type { Beat, LeaseRequest } from '@muster/contracts';
import { isEnabled } from '../hooks/disabled.js';
import type { AgentOptions } from '../options/options.js';
import { attributeOf, type Environment, valueOf } from './variables.js';

type Tags = Beat['tags'];

/** The preload passes the program's name and namespace under this option, because only the preload finds them out. */
export const FOUND = Symbol('found');
export type Found = Readonly<Partial<Record<'program' | 'namespace', string | undefined>>>;

const RELEASES = [
  'SENTRY_RELEASE',
  'DD_VERSION',
  'GIT_COMMIT',
  'GIT_SHA',
  'COMMIT_SHA',
  'SOURCE_COMMIT',
  'GITHUB_SHA',
  'CI_COMMIT_SHA',
  'HEROKU_BUILD_COMMIT',
  'HEROKU_SLUG_COMMIT',
  'RAILWAY_GIT_COMMIT_SHA',
  'RENDER_GIT_COMMIT',
  'K_REVISION',
];
/** The Helm chart's patch sets both of these variables, but only one of them has a value in any pod. */
const HASHES = ['POD_TEMPLATE_HASH', 'CONTROLLER_REVISION_HASH'];
/** These variables name the environment. NODE_ENV is left out, because it says `production` in staging too. */
const ENVIRONMENTS = ['DD_ENV', 'SENTRY_ENVIRONMENT', 'APP_ENV', 'RAILWAY_ENVIRONMENT_NAME'];
const LENGTH_MAX = 100;
const COMMIT = /\b([\da-f]{12})[\da-f]{28,}\b/;

const valuesOf = (env: Environment, names: readonly string[]): string[] =>
  names.flatMap((name) => valueOf(env, name) ?? []);

/**
 * The release joins the commit and the pod's hash, because people know the commit, but only the hash changes when a
 * variable is edited.
 */
function releaseOf(env: Environment, version: string | undefined): string | undefined {
  const named = valuesOf(env, RELEASES).find((release) => release !== version);
  return [named?.replace(COMMIT, '$1'), valuesOf(env, HASHES)[0]].filter(Boolean).join('+') || undefined;
}

const environmentOf = (env: Environment): string | undefined =>
  attributeOf(env, 'deployment.environment.name') ??
  attributeOf(env, 'deployment.environment') ??
  valuesOf(env, ENVIRONMENTS)[0];

/** Returns the origin tags, the most important first. A long value keeps its end, because the end is what changes. */
export function originTagsOf(
  options: Pick<AgentOptions, 'tags'> & { readonly [FOUND]?: Found },
  version: string | undefined,
  env: Environment = process.env,
): Tags {
  const others = isEnabled('variables') ? env : {};
  const found = {
    environment: valueOf(env, 'MUSTER_ENVIRONMENT') ?? environmentOf(others),
    ...options[FOUND],
    release: valueOf(env, 'MUSTER_RELEASE') ?? releaseOf(others, version),
  };
  return Object.fromEntries(
    Object.entries(found).flatMap(([name, value]) =>
      value === undefined ? [] : [[`muster-${name}`, value.slice(-LENGTH_MAX)]],
    ),
  );
}

/**
 * Picks the origin tags for an exit report, because a process that crashes at start has sent no heartbeat with them.
 */
export function originIn(tags: Tags): Tags | undefined {
  const own = Object.entries(tags).filter(([name]) =>
    /^(?:pod|namespace|muster-(?:environment|namespace|program|release))$/.test(name),
  );
  return own.length === 0 ? undefined : Object.fromEntries(own);
}

/** Names the service and environment for a lease request, which may reach the coordinators before any heartbeat. */
export const serviceOf = ({
  service,
  tags,
}: Pick<Beat, 'service' | 'tags'>): Pick<LeaseRequest, 'service' | 'environment'> => ({
  service,
  environment: tags['muster-environment'],
});
