/** Lists the kinds of harm that users can suffer, from the worst to the least, and compares them. */

export const HARMS = [
  /** Muster itself cannot work, so any other harm may go unseen. */
  'blind',
  /** Muster keeps requests or leases from all members of a service that run, or does not let them join. */
  'kept-out',
  'no-member',
  /** The share of a service's requests that fail is too high to be ordinary errors. */
  'requests-fail',
  /** Most requests of one route fail. */
  'route-fails',
  /** A smaller part of one route fails, and many clients are hurt by now. */
  'part-fails',
  /** Requests or messages that used to succeed are now redirected, refused or answered with an error. */
  'requests-rejected',
  /** Messages that await a reply get none, even if their sender then answers its own callers with a success. */
  'replies-missing',
  /** A process has no descriptor left, so Node closes new connections before they become requests. */
  'connections-reset',
  'no-traffic',
  'work-hangs',
  /** The only members left keep freezing. Gateways avoid them, but they may still answer other callers late. */
  'only-stalling',
  'too-slow',
  'messages-lost',
  /** Work ends well without writing to its database, so nobody repeats that work. */
  'writes-lost',
  /** The same for a change that the work has asked of an HTTP server, such as a payment. */
  'calls-lost',
  /** A handler passes many records to a topic on which nothing succeeds. */
  'records-given-up',
  'consumers-stopped',
  /** The records of some partitions reach no member of their consumer group. */
  'records-unread',
  'job-undone',
  'below-minimum',
  /**
   * A failure of this kind usually does harm. Muster observes no requests, messages or jobs of the affected service, so
   * it cannot tell whether users suffer.
   */
  'unobserved',
  'some-fail',
  /** Some partitions reach no member of their group, but they hold few of its records. */
  'some-unread',
  /** Some work that used to succeed is now rejected, or the rejections may be intended. */
  'some-rejected',
  /** Some requests are answered with 4xx while the service's calls fail. */
  'some-refused',
  /** A handler passes a few records to another topic, or the handler of that topic succeeds. */
  'records-passed-on',
  /** Work ends well, but most of it meets a new error. */
  'errors-caught',
  /** A service no longer sends what it used to send for its input. That may be intended. */
  'output-stopped',
  /** A scheduled job no longer runs. It may have been stopped on purpose. */
  'job-missed',
  /** A route or handler gets no more work. It may have been retired. */
  'route-unused',
  /** One small public service gets no requests. Its team may have retired it on purpose. */
  'less-traffic',
  'lag',
  'slow',
  /** Some members are lost or unwell, and the other members still serve. */
  'reserve-lost',
  /** The service's calls fail, and Muster observes none of the work that may depend on them. */
  'not-known',
  /** Muster would send the service no request, but none is seen to be asked for. */
  'unrouted',
  /** Agents are refused, and may be a stranger's. */
  'not-joined',
  /** Muster itself works, but sees less than usual. */
  'less-seen',
  /** Muster works again, but has seen nothing for some time. */
  'was-blind',
  'none',
] as const;

export type HarmKind = (typeof HARMS)[number];

export interface Harm {
  readonly kind: HarmKind;
  /** Holds the key of the service, group or job that suffers. */
  readonly key: string;
  readonly route?: string;
  /** True if the harm may be worse, because Muster observes only a part of the work of the service. */
  readonly isPartlySeen?: boolean;
  /**
   * Holds the share of the service's requests that fail. The field is absent if too few requests
   * have failed for a measurement.
   */
  readonly failedShare?: number;
  /** Holds the same share since the failures began. It is higher while the window reaches back beyond that time. */
  readonly shareSinceOnset?: number;
  /** Holds the largest share of good work that one route, handler, job or topic loses, in whatever way. */
  readonly lostShare?: number;
}

export const isWorseHarm = (kind: HarmKind, other: HarmKind): boolean => HARMS.indexOf(kind) < HARMS.indexOf(other);

/** Returns the first of the worst harms. If nobody suffers, it returns the harm `none` for the given key. */
export const findWorstHarm = (harms: readonly Harm[], key: string): Harm =>
  harms.reduce((worst, harm) => (isWorseHarm(harm.kind, worst.kind) ? harm : worst), { kind: 'none', key });

/** Returns the share of a service's requests that fail at present. */
export const findPresentShare = (harm: Harm | undefined): number | undefined =>
  harm?.shareSinceOnset ?? harm?.failedShare;
