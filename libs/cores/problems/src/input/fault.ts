/**
 * Lists the faults, which say what is wrong with a cause, and the repair that each fault needs.
 *
 * When the fault of a problem changes, the problem is notified again only if the new fault needs another
 * repair. Faults with the same repair turn into each other while nothing changes for the operator, as when a
 * slow server stops answering.
 */

/** The field `fault` of a slowdown's problem begins with this prefix. */
export const SLOW_FAULT = 'slow-';
export const ADDRESS_FAULT = 'address';
export const ABSENT_FAULT = 'no-traffic';

interface FaultTraits {
  /** Names what an operator has to repair. The field is absent if the fault does not show that. */
  readonly repair?: string;
  /**
   * Holds the value that programs see in the field `fault` of a problem. There is none for a fault for which released
   * versions of Muster send no value.
   */
  readonly released?: string;
  /**
   * Names the more general fault that this fault explains, as an OOM kill explains why a member is down. The
   * explanation becomes known a little later, so it is sent as an update and does not page again.
   */
  readonly explains?: 'down' | 'consumer-stuck';
}

const FAULTS = {
  // The following faults are those of a server.
  unreachable: { repair: 'reachability', released: 'unavailable' },
  'connections-dropped': { repair: 'reachability' },
  unresponsive: { repair: 'waiting', released: 'unavailable' },
  'server-errors': { repair: 'server-errors', released: 'unavailable' },
  'read-only': { repair: 'read-only', released: 'unavailable' },
  'server-disk-full': { repair: 'server-disk', released: 'unavailable' },
  'server-memory-full': { repair: 'server-memory', released: 'unavailable' },
  certificate: { repair: 'certificate', released: 'unavailable' },
  auth: { repair: 'credentials', released: 'auth' },
  overload: { repair: 'limit', released: 'overload' },
  address: { repair: 'address', released: ADDRESS_FAULT },

  // The following faults are those of one topic or broker in a Kafka cluster that still answers.
  'topic-missing': { repair: 'topic', released: 'unavailable' },
  'topic-denied': { repair: 'topic-rights', released: 'unavailable' },
  // Confluent's client reports a missing right with the class `auth`, and programs know it by that value.
  'topic-denied-auth': { repair: 'topic-rights', released: 'auth' },
  'record-too-large': { repair: 'record-size', released: 'unavailable' },
  'record-refused': { repair: 'records', released: 'unavailable' },
  'producer-refused': { repair: 'producer', released: 'unavailable' },
  'topic-refused': { repair: 'topic-settings', released: 'unavailable' },
  'broker-storage': { repair: 'server-disk', released: 'unavailable' },
  'no-leader': { repair: 'partition-leader', released: 'unavailable' },
  'too-few-replicas': { repair: 'replicas', released: 'unavailable' },
  'broker-silent': { repair: 'broker', released: 'unavailable' },

  // The following faults are those of a service's requests, messages and jobs. Most are named after the agent's
  // class of the failure.
  bug: { repair: 'code', released: 'bug' },
  other: { repair: 'code', released: 'other' },
  schema: { repair: 'schema', released: 'schema' },
  disk: { repair: 'disk', released: 'disk' },
  pool: { repair: 'pool', released: 'pool' },
  local: { repair: 'client', released: 'local' },
  starved: { repair: 'process-load', released: 'starved' },
  'thread-pool': { repair: 'thread-pool', released: 'thread-pool' },
  'call-surge': { repair: 'calls', released: 'overload' },
  'time-limit': { repair: 'time-limit', released: 'timeout' },
  timeout: { repair: 'waiting', released: 'timeout' },
  connect: { repair: 'reachability', released: 'connect' },
  remote: { repair: 'server-errors', released: 'remote' },
  job: { repair: 'job', released: 'job' },
  redirected: { repair: 'redirects', released: 'rejected' },
  denied: { repair: 'credentials', released: 'rejected' },
  'not-found': { repair: 'routes', released: 'rejected' },
  throttled: { repair: 'limit', released: 'rejected' },
  invalid: { repair: 'validation', released: 'rejected' },
  'unused-route': { repair: 'callers', released: ABSENT_FAULT },
  'no-traffic': { repair: 'entry', released: ABSENT_FAULT },

  // The following faults fail no work, so they show only in what the work has met or left undone.
  'caught-errors': { repair: 'code', released: 'caught-errors' },
  'writes-lost': { repair: 'writes', released: 'writes-lost' },
  'dead-letters': { repair: 'code', released: 'dead-letters' },
  'dry-topic': { repair: 'flow', released: 'dry-topic' },

  // The following faults are those of members.
  suspected: { repair: 'members' },
  down: { repair: 'members', released: 'down' },
  'oom-killed': { repair: 'members', released: 'oom-killed', explains: 'down' },
  'pod-evicted': { repair: 'members', released: 'pod-evicted', explains: 'down' },
  'crash-loop': { repair: 'members' },
  'place-lost': { repair: 'members' },
  'too-few': { repair: 'members' },
  'no-member': { repair: 'members', released: 'unavailable' },
  unconsumed: { repair: 'members', released: 'unconsumed' },
  start: { repair: 'start', released: 'start' },
  'not-ready': { repair: 'check' },
  check: { repair: 'check' },
  stalls: { repair: 'process-load' },
  'heap-full': { repair: 'heap' },
  'descriptors-used-up': { repair: 'client' },
  recovering: {},

  // The following faults are those of consumer groups, and of jobs.
  'consumer-stuck': { repair: 'consumer' },
  evicted: { repair: 'consumer', released: 'evicted', explains: 'consumer-stuck' },
  'group-unowned': { repair: 'members' },
  'partitions-unheld': { repair: 'group-id', released: 'partitions-unheld' },
  'no-subscriber': { repair: 'subscription', released: 'no-subscriber' },
  'records-lost': { repair: 'retention' },
  'runs-fail': { repair: 'job' },
  'run-failed': { repair: 'job', released: 'job' },
  'run-missed': { repair: 'schedule', released: 'job' },

  // The following faults are those of Muster itself, which withholds requests or membership.
  'environment-excluded': { repair: 'environment', released: 'withheld' },
  'address-excluded': { repair: 'address', released: 'withheld' },
  'member-evicted': { repair: 'restart', released: 'withheld' },
  'join-refused': { repair: 'credentials', released: 'withheld' },
  'gateway-limit': { repair: 'limit', released: 'withheld' },

  // The following faults are slowdowns, named after where the added time is spent.
  slow: { released: 'slow' },
  'slow-target': { repair: 'waiting', released: `${SLOW_FAULT}target` },
  'slow-connection': { repair: 'waiting', released: `${SLOW_FAULT}connection` },
  'slow-calls': { repair: 'calls', released: `${SLOW_FAULT}calls` },
  'slow-pool': { repair: 'pool', released: `${SLOW_FAULT}pool` },
  'slow-threads': { repair: 'thread-pool', released: `${SLOW_FAULT}threads` },
  'slow-cpu': { repair: 'process-load', released: `${SLOW_FAULT}cpu` },
  'slow-gc': { repair: 'heap', released: `${SLOW_FAULT}gc` },
  'slow-starved': { repair: 'host-load', released: `${SLOW_FAULT}starved` },
  'slow-traffic': { repair: 'traffic', released: `${SLOW_FAULT}traffic` },
  'slow-unknown': { released: `${SLOW_FAULT}unknown` },
} as const satisfies Record<string, FaultTraits>;

export type Fault = keyof typeof FAULTS;
export type Repair = Extract<(typeof FAULTS)[Fault], { repair: string }>['repair'];

/** Checks a stored name, because a newer coordinator may have stored a fault that this version does not know. */
export const isFault = (name: string | undefined): name is Fault => name !== undefined && Object.hasOwn(FAULTS, name);

const findTraits = (fault: string | undefined): FaultTraits => (isFault(fault) ? FAULTS[fault] : {});

export const findRepair = (fault: string | undefined): Repair | undefined =>
  findTraits(fault).repair as Repair | undefined;

/** Maps a fault to the coarser value that programs know from the field `fault` of a problem. */
export const toReleasedFault = (fault: Fault | undefined): string | undefined => findTraits(fault).released;

/** True for a fault that fails no work. Only figures over a longer time show such a fault. */
export const isHiddenFault = (fault: string | undefined): boolean =>
  fault === 'caught-errors' || fault === 'writes-lost' || fault === 'dry-topic' || fault === 'dead-letters';

export const explainsCrash = (fault: string | undefined): boolean => findTraits(fault).explains === 'down';
export const isExplanation = (fault: Fault | undefined): boolean => findTraits(fault).explains !== undefined;
