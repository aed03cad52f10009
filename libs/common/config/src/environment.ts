/**
 * Cleans the environment: removes the variables that Kubernetes and Docker inject, and the blanks and quotes that
 * `docker run --env-file` and others leave around values.
 */

export type Environment = Readonly<Record<string, string | undefined>>;

/** Names that Kubernetes and Docker's links form from the name of a service; `muster-http` gives `MUSTER_HTTP_…`. */
const LINK_NAME =
  /_SERVICE_(HOST|PORT)(_[A-Z0-9_]+)?$|_PORT_\d+_(TCP|UDP|SCTP)(_(PROTO|ADDR|START|END|PORT(_START|_END)?))?$/;
/** Settings have these suffixes too, so only the value shows that a variable was injected. */
const LINK_VALUES: readonly (readonly [ending: string, value: RegExp])[] = [
  ['_PORT', /^(tcp|udp|sctp):\/\//],
  ['_NAME', /^\/[^/]+\/[^/]+$/],
];

/**
 * The first release read this variable with its quotes and blanks. All releases must read the same secret, or a cluster
 * splits during an upgrade.
 */
const AS_WRITTEN = new Set(['MUSTER_CLUSTER_SECRET']);

export function plainEnvironment(env: Environment): Environment {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) =>
      value === undefined || isLink(name, value, env) ? [] : [[name, plainValue(env, name)]],
    ),
  );
}

function isLink(name: string, value: string, env: Environment): boolean {
  if (LINK_NAME.test(name) || LINK_VALUES.some(([ending, form]) => name.endsWith(ending) && form.test(value)))
    return true;
  // A Docker link injects the linked container's environment as `<alias>_ENV_…`, along with `<alias>_NAME`.
  const [alias = '', ...rest] = name.split('_ENV_');
  return rest.length > 0 && LINK_VALUES[1]?.[1].test(env[`${alias}_NAME`] ?? '') === true;
}

/** The cleaned value of a variable; empty if it is unset. */
export function plainValue(env: Environment, name: string): string {
  const value = env[name] ?? '';
  return AS_WRITTEN.has(name) ? value : unquoted(value);
}

/** Without blanks at its ends, and without one pair of quotes around all of it. */
export function unquoted(text: string): string {
  const trimmed = text.trim();
  return /^(?:"([^"]*)"|'([^']*)')$/.exec(trimmed)?.slice(1).join('') ?? trimmed;
}
