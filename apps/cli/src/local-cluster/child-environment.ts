/**
 * Node options and environment for the processes of a local cluster. Pure.
 *
 * On one shared machine, memory matters more than speed. A young generation of 1 MiB instead of 16 saves 25 MB per
 * process; `--optimize-for-size` and fewer malloc arenas save 80 MB in total. They cost CPU under load, but only the
 * gateway gets outside load. The compile cache is off: it takes 70 MB in total, and Node writes it on exit, which took
 * 20 s for seven processes on a busy machine and cannot be cut short by a shutdown deadline.
 */
export const NODE_ARGS = ['--enable-source-maps', '--max-semi-space-size=1', '--optimize-for-size'];
/** The gateway serves outside requests, and `--optimize-for-size` would add an eighth to their CPU cost. */
export const GATEWAY_NODE_ARGS = ['--no-optimize-for-size'];
const SETTINGS = { MALLOC_ARENA_MAX: '2', NODE_DISABLE_COMPILE_CACHE: '1' };
/** Generic aliases of Muster's settings. Dropped, so that a local cluster never uses another program's database. */
const FOREIGN_SETTINGS = [
  'KAFKA_BROKERS',
  'KAFKA_SASL_MECHANISM',
  'KAFKA_SASL_USERNAME',
  'KAFKA_SASL_PASSWORD',
  'DATABASE_URL',
  'REDIS_URL',
];

/** Settings meant for other clusters. The local one has its own secret, and uses no TLS within this machine. */
const OF_OTHER_CLUSTERS = /^MUSTER_(TLS_|(CLUSTER_SECRET_FILE|GOSSIP_(KEY_FILE|JOIN|ADVERTISE_PORT))$)/;

/** `env` is the environment of `muster up`. Its values override `SETTINGS`. */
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
