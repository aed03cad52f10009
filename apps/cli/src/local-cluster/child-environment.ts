/**
 * How Node runs the processes of a local cluster. Pure.
 *
 * Where a whole cluster shares one machine, memory is worth more than the last bit of speed: a young generation of 1
 * MiB instead of 16 saves 25 MB in each process, `--optimize-for-size` and few heaps of malloc 80 MB in all. They cost
 * CPU under load, which only the gateway gets from outside. Node's compile cache would take 70 MB in all. Worse, Node
 * writes it when a process ends: seven at once took 20 s on a busy machine, which no deadline of ours can cut short.
 */
export const NODE_ARGS = ['--enable-source-maps', '--max-semi-space-size=1', '--optimize-for-size'];
/** It takes other people's requests, each of which would cost it an eighth more CPU. */
export const GATEWAY_NODE_ARGS = ['--no-optimize-for-size'];
const SETTINGS = { MALLOC_ARENA_MAX: '2', NODE_DISABLE_COMPILE_CACHE: '1' };
/** Other programs' settings that alias ours: a database meant for something else must not end up in a local cluster. */
const FOREIGN_SETTINGS = [
  'KAFKA_BROKERS',
  'KAFKA_SASL_MECHANISM',
  'KAFKA_SASL_USERNAME',
  'KAFKA_SASL_PASSWORD',
  'DATABASE_URL',
  'REDIS_URL',
];

/**
 * For commands that ask other clusters: the local one has a secret of its own, and talks in the clear within this
 * machine.
 */
const OF_OTHER_CLUSTERS = /^MUSTER_(TLS_|(CLUSTER_SECRET_FILE|GOSSIP_(KEY_FILE|JOIN|ADVERTISE_PORT))$)/;

/** `env` is that of `muster up`; what is set there on purpose holds. */
export function childEnvironment(
  env: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string | undefined>> {
  return {
    ...SETTINGS,
    ...Object.fromEntries(
      Object.entries(env).filter(([name]) => !FOREIGN_SETTINGS.includes(name) && !OF_OTHER_CLUSTERS.test(name)),
    ),
  };
}
