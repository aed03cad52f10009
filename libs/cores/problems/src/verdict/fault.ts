/**
 * Says what can be wrong with a cause, and which faults call for the same repair. A fault that calls for another repair
 * is news to a receiver. Faults with the same repair turn into each other while nothing changes for the reader, as when
 * a slow server stops answering.
 */
import { ABSENT_FAULT, ADDRESS_FAULT, SLOW_FAULT } from '../input/past.js';

interface FaultTraits {
  /** What somebody has to put right. It is absent if the fault does not say. */
  readonly repair?: string;
  /** The value of the field `fault` of a problem. It is absent where released versions send none. */
  readonly released?: string;
  /** It is the reason for that more general fault. It becomes known a little later, and is sent without a new page. */
  readonly explains?: 'down' | 'consumer-stuck';
}

const FAULTS = {
  // Faults of a server.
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

  // Faults of a service's work. Most are named after the class that the agent gives to the failure.
  bug: { repair: 'code', released: 'bug' },
  other: { repair: 'code', released: 'other' },
  schema: { repair: 'schema', released: 'schema' },
  disk: { repair: 'disk', released: 'disk' },
  pool: { repair: 'pool', released: 'pool' },
  local: { repair: 'client', released: 'local' },
  starved: { repair: 'process-load', released: 'starved' },
  timeout: { repair: 'waiting', released: 'timeout' },
  connect: { repair: 'reachability', released: 'connect' },
  remote: { repair: 'server-errors', released: 'remote' },
  job: { repair: 'job', released: 'job' },
  redirected: { repair: 'redirects', released: 'rejected' },
  denied: { repair: 'credentials', released: 'rejected' },
  'not-found': { repair: 'routes', released: 'rejected' },
  throttled: { repair: 'limit', released: 'rejected' },
  invalid: { repair: 'validation', released: 'rejected' },
  'no-traffic': { repair: 'entry', released: ABSENT_FAULT },

  // Faults of members.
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

  // Faults of consumer groups and of jobs under a lease.
  'consumer-stuck': { repair: 'consumer' },
  evicted: { repair: 'consumer', released: 'evicted', explains: 'consumer-stuck' },
  'group-unowned': { repair: 'members' },
  'records-lost': { repair: 'retention' },
  'runs-fail': { repair: 'job' },

  // Slowdowns, by where their time goes.
  slow: { released: 'slow' },
  'slow-target': { repair: 'waiting', released: `${SLOW_FAULT}target` },
  'slow-connection': { repair: 'waiting', released: `${SLOW_FAULT}connection` },
  'slow-calls': { repair: 'calls', released: `${SLOW_FAULT}calls` },
  'slow-pool': { repair: 'pool', released: `${SLOW_FAULT}pool` },
  'slow-cpu': { repair: 'process-load', released: `${SLOW_FAULT}cpu` },
  'slow-gc': { repair: 'heap', released: `${SLOW_FAULT}gc` },
  'slow-starved': { repair: 'host-load', released: `${SLOW_FAULT}starved` },
  'slow-traffic': { repair: 'traffic', released: `${SLOW_FAULT}traffic` },
  'slow-unknown': { released: `${SLOW_FAULT}unknown` },
} as const satisfies Record<string, FaultTraits>;

export type Fault = keyof typeof FAULTS;
export type Repair = Extract<(typeof FAULTS)[Fault], { repair: string }>['repair'];

/** A newer coordinator may have stored a fault that this one does not know. */
export const isFault = (name: string | undefined): name is Fault => name !== undefined && Object.hasOwn(FAULTS, name);

const traitsOf = (fault: string | undefined): FaultTraits => (isFault(fault) ? FAULTS[fault] : {});

export const repairOf = (fault: string | undefined): Repair | undefined => traitsOf(fault).repair as Repair | undefined;

/** Maps a fault to the coarser value that programs know from the field `fault` of a problem. */
export const releasedFaultOf = (fault: Fault | undefined): string | undefined => traitsOf(fault).released;

export const explainsCrash = (fault: string | undefined): boolean => traitsOf(fault).explains === 'down';
export const isExplanation = (fault: Fault | undefined): boolean => traitsOf(fault).explains !== undefined;
