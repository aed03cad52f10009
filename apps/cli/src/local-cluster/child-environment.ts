/**
 * Node options and environment for the processes of a local cluster. Pure.
 *
 * On one shared machine, memory matters more than speed, so the young generation is small and malloc has few arenas.
 * Most other V8 flags, such as `--optimize-for-size`, make V8 reject the bytecode of Node itself.
 * Node's compile cache is off: it is written on exit, which cannot be cut short by a shutdown deadline.
 */
export const NODE_ARGS = [
  '--max-semi-space-size=1',
  // With so little to collect, waking helper threads costs more than they save.
  '--no-parallel-scavenge',
];
/** The gateway serves outside requests, which a small young generation would slow down. */
export const GATEWAY_NODE_ARGS = ['--max-semi-space-size=8'];
export const SERVER_COORDINATOR_NODE_ARGS = [
  // With less, what a day's chart decodes is promoted, and fills the old generation with garbage.
  '--max-semi-space-size=4',
];
export const MEMORY_SETTINGS = {
  MALLOC_ARENA_MAX: '2',
  // This is glibc's initial value. Unless it is set, it grows, and large buffers are then not returned to the system.
  MALLOC_MMAP_THRESHOLD_: '131072',
  NODE_DISABLE_COMPILE_CACHE: '1',
};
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

/** `env` is the environment of `muster up`. Its values override `MEMORY_SETTINGS`. */
export function childEnvironment(
  env: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string | undefined>> {
  return {
    ...MEMORY_SETTINGS,
    ...Object.fromEntries(
      Object.entries(env).filter(([name]) => !FOREIGN_SETTINGS.includes(name) && !OF_OTHER_CLUSTERS.test(name)),
    ),
  };
}
