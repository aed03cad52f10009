/** This file holds all advice that depends on the runtime of a member, so that no member gets that of another runtime. */

/** Each entry is a phrase that completes a sentence of the advice. */
export interface RuntimeAdvice {
  /** Completes "Check NAME for". It lists what can make work wait although it makes no call. */
  readonly hangs: string;
  /** Completes "Check NAME for". It lists what can delay work without using the CPU. */
  readonly delays: string;
  /** Completes "To see where it waits,". It is absent if the runtime has no such tool. */
  readonly showStacks?: string;
  /** Completes "Take a CPU profile of NAME,". */
  readonly profiler: string;
  /** Completes "raise". */
  readonly memoryLimit: string;
  /** Completes "add its CA to the callers'". */
  readonly trustStore: string;
  /** This sentence names what else can delay a lookup. It is absent if lookups share nothing with other work. */
  readonly slowLookups?: string;
}

const OF_UNKNOWN_RUNTIME: RuntimeAdvice = {
  hangs: 'a lock, a queue or workers that are all busy',
  delays: 'a lock, a queue, too few workers',
  profiler: 'with a profiler for its language',
  memoryLimit: 'its memory limit',
  trustStore: 'trust store',
};

const ADVICE_BY_RUNTIME: ReadonlyMap<string, RuntimeAdvice> = new Map(
  Object.entries({
    node: {
      hangs: 'a lock, a queue or a promise that never settles',
      delays: 'a lock, a queue, a timer, a full thread pool',
      profiler: 'for example with node --cpu-prof',
      memoryLimit: '--max-old-space-size',
      trustStore: 'NODE_EXTRA_CA_CERTS',
      slowLookups: "If that is fast, other work is filling Node's thread pool.",
    },
    python: {
      ...OF_UNKNOWN_RUNTIME,
      showStacks: 'run py-spy dump --pid PID on a worker',
      profiler: 'for example with py-spy top --pid PID',
      trustStore: 'CA bundle, which SSL_CERT_FILE or REQUESTS_CA_BUNDLE names',
    },
    java: {
      hangs: 'a lock, a queue or threads that are all busy',
      delays: 'a lock, a queue, too few threads',
      showStacks: 'run jcmd PID Thread.print',
      profiler: 'for example with jcmd PID JFR.start duration=60s filename=profile.jfr',
      memoryLimit: '-Xmx',
      trustStore: 'trust store, with keytool -importcert',
    },
    go: {
      ...OF_UNKNOWN_RUNTIME,
      hangs: 'a lock, or a channel that blocks',
      delays: 'a lock, a channel that blocks',
      showStacks: 'read /debug/pprof/goroutine?debug=2, if it imports net/http/pprof',
      profiler: 'for example with go tool pprof',
      trustStore: 'system certificates, or to the file that SSL_CERT_FILE names',
    },
  }),
);

/** Returns the advice for members with these runtimes. If the runtimes differ, it is the advice that fits any runtime. */
export function findRuntimeAdvice(runtimes: readonly string[]): RuntimeAdvice {
  const [first = '', ...others] = new Set(runtimes);
  return (others.length === 0 ? ADVICE_BY_RUNTIME.get(first) : undefined) ?? OF_UNKNOWN_RUNTIME;
}
