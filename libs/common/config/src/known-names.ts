/**
 * Names that belong to other services or tools, so that one file and one environment can serve all of them.
 *
 * `npm run docs:config -- --check` fails when a service has a section that is not listed.
 */

/** Every section of every service. */
export const KNOWN_SECTIONS: readonly string[] = [
  'access',
  'cluster',
  'node',
  'bus',
  'kafka',
  'http',
  'heartbeat',
  'failure',
  'hung',
  'brake',
  'flap',
  'reap',
  'phi',
  'gossip',
  'stabilisation',
  'raft',
  'tls',
  'log',
  'joining',
  'coordinator',
  'groups',
  'problems',
  'notify',
  'podFacts',
  'leases',
  'producer',
  'syslog',
  'consumer',
  'database',
  'gateway',
  'discovery',
  'redis',
  'sessions',
  'accounts',
  'oidc',
];

const TOOL_VARIABLES: readonly string[] = [
  'MUSTER_CONFIG',
  'MUSTER_HOME',
  'MUSTER_CWD',
  'MUSTER_URL',
  'MUSTER_SERVICE',
  'MUSTER_SERVICE_VERSION',
  'MUSTER_RELEASE',
  'MUSTER_ENVIRONMENT',
  'MUSTER_LISTEN_PORT',
  'MUSTER_NODE_ADVERTISE_PORT',
  'MUSTER_READINESS',
  'MUSTER_JOIN',
  'MUSTER_JOB',
  'MUSTER_DISABLE_HOOKS',
  'MUSTER_ERROR_MESSAGES',
  'MUSTER_BASE_URL',
  'MUSTER_IMAGE',
  'MUSTER_VERSION',
];
const TOOL_PREFIXES: readonly string[] = ['MUSTER_TEST_', 'MUSTER_CLI_', 'MUSTER_BENCH_'];

export const isToolVariable = (name: string): boolean =>
  TOOL_VARIABLES.includes(name) || TOOL_PREFIXES.some((prefix) => name.startsWith(prefix));
