/**
 * Lists every kind of cause, with the traits by which the later stages treat it.
 *
 * This table defines the kinds, so the compiler refuses a cause without a row here, and a row
 * without a text in `text/table.ts`.
 */
import type { ProblemKind } from '@muster/contracts';
import { SETTLING_MS } from '@muster/reports';
import type { Fault } from '../input/fault.js';
import type { Selector, Symptom } from '../symptoms/symptom.js';

export interface CauseTraits {
  /** Gives the type of the cause's symptoms, for a kind of cause that has no type of its own in `cause.ts`. */
  readonly symptomKind?: Selector;
  /**
   * Gives the kind and the fault of the problem. A cause with fixed values here blames its service, if it has one, and
   * concerns the members in its symptoms. With the value `from-evidence`, a rule in `verdict/judge-cause.ts` decides
   * the kind, the fault, the blamed party and the members instead.
   */
  readonly verdict: { readonly kind: ProblemKind; readonly fault: Fault | undefined } | 'from-evidence';
  /**
   * Says under which id the problem lists this cause as a symptom. Each new id causes a notification, so causes that
   * can turn into each other share the id `members` or `server`. The value `kind` uses the kind of the cause as the id.
   * The value `none` lists nothing, and is for causes that only restate other trouble. The value `from-evidence` means
   * that `verdict/symptom-list.ts` makes the ids.
   */
  readonly listedAs: 'kind' | 'members' | 'server' | 'none' | 'from-evidence';
  /** Orders causes that have the same key and severity. The cause with the lowest number leads the message. */
  readonly priority: number;
  /**
   * Says how long a new cause waits for better evidence before it opens a problem. The rules in `incidents/settling.ts`
   * take precedence, and a cause does not wait if its service or server already has an open problem.
   */
  readonly settleMs: number;
  /**
   * If true, the cause opens a problem even if none of its symptoms is serious enough for a problem alone. Such a cause
   * has many symptoms, which are serious together.
   */
  readonly isMaterialTogether: boolean;
  /**
   * If true, the cause is presumed to harm every affected service whose requests, messages
   * and jobs Muster cannot observe.
   */
  readonly pagesIfUnobserved: boolean;
  /**
   * If true, the blamed service is remembered as harmed, like a caller of a failing server. It is blamed for its own
   * failing calls, so its figures show the incident for a while after the end.
   */
  readonly harmsBlamedService: boolean;
  /**
   * Says which called addresses stand for the blamed party, so that their silences apply to the problem. With `servers`
   * they are those of each server in the cause, and with `failing-calls` those of the failing calls to a service. With
   * `from-evidence`, a rule in `verdict/other-keys.ts` selects them.
   */
  readonly addressesFrom: 'nothing' | 'servers' | 'failing-calls' | 'from-evidence';
}

const USUAL = {
  verdict: 'from-evidence',
  listedAs: 'kind',
  priority: 9,
  settleMs: 0,
  isMaterialTogether: false,
  pagesIfUnobserved: false,
  harmsBlamedService: false,
  addressesFrom: 'nothing',
} as const satisfies CauseTraits;

/**
 * The priorities put lost members before failing requests, and failing requests before a slowdown, because in each pair
 * the first says more about what is wrong.
 */
export const CAUSE_TRAITS = {
  // These causes blame a server that is not a member, or a step on the way to many servers, such as DNS.
  dependency: { ...USUAL, listedAs: 'server', pagesIfUnobserved: true, addressesFrom: 'from-evidence' },
  dropped: { ...USUAL, listedAs: 'server', pagesIfUnobserved: true },
  brokers: { ...USUAL, listedAs: 'server', addressesFrom: 'servers' },
  'virtual-hosts': { ...USUAL, listedAs: 'server', addressesFrom: 'servers' },
  dns: { ...USUAL, pagesIfUnobserved: true },
  egress: { ...USUAL, listedAs: 'server', pagesIfUnobserved: true },
  address: { ...USUAL, priority: 0, pagesIfUnobserved: true, harmsBlamedService: true },

  // These causes rest on what callers see of a service that reports no such trouble itself.
  unanswered: {
    ...USUAL,
    verdict: { kind: 'failing', fault: 'no-member' },
    listedAs: 'members',
    addressesFrom: 'failing-calls',
  },
  restart: { ...USUAL, listedAs: 'none', settleMs: SETTLING_MS },
  messages: { ...USUAL, listedAs: 'none' },
  callers: { ...USUAL, listedAs: 'none', addressesFrom: 'failing-calls' },
  'error-answers': {
    ...USUAL,
    verdict: { kind: 'failing', fault: 'server-errors' },
    listedAs: 'server',
    addressesFrom: 'failing-calls',
  },
  unreached: { ...USUAL, listedAs: 'none', addressesFrom: 'failing-calls' },
  connection: { ...USUAL, listedAs: 'none', settleMs: SETTLING_MS, addressesFrom: 'failing-calls' },
  cycle: { ...USUAL, listedAs: 'none' },

  // These causes blame the process that waits, instead of the server that it waits for.
  'thread-pool': { ...USUAL, priority: 6, harmsBlamedService: true },
  caller: { ...USUAL, priority: 6, harmsBlamedService: true },

  // These causes blame something that failing members of several services share.
  zone: { ...USUAL, isMaterialTogether: true, pagesIfUnobserved: true },
  place: { ...USUAL, isMaterialTogether: true },
  check: { ...USUAL, isMaterialTogether: true },

  // These causes lie in the requests, messages or jobs of a service.
  work: { ...USUAL, listedAs: 'from-evidence', priority: 8 },
  version: { ...USUAL, listedAs: 'from-evidence', priority: 7 },
  client: { ...USUAL, listedAs: 'from-evidence', priority: 6 },
  handler: { ...USUAL, verdict: { kind: 'failing', fault: 'timeout' }, listedAs: 'none' },
  rise: { ...USUAL, listedAs: 'from-evidence', addressesFrom: 'from-evidence' },
  rejected: { ...USUAL, listedAs: 'from-evidence' },
  caught: { ...USUAL, symptomKind: 'caught', listedAs: 'from-evidence' },
  dry: { ...USUAL, symptomKind: 'dry', verdict: { kind: 'failing', fault: 'dry-topic' }, listedAs: 'from-evidence' },
  'dead-letters': {
    ...USUAL,
    symptomKind: 'dead-letters',
    verdict: { kind: 'failing', fault: 'dead-letters' },
    listedAs: 'from-evidence',
  },
  unused: {
    ...USUAL,
    symptomKind: 'unused',
    verdict: { kind: 'failing', fault: 'unused-route' },
    listedAs: 'from-evidence',
    priority: 11,
  },
  absent: USUAL,
  external: USUAL,
  slow: { ...USUAL, priority: 10, addressesFrom: 'from-evidence' },

  // These causes lie in the members of a service.
  crash: { ...USUAL, listedAs: 'members', priority: 1 },
  damped: { ...USUAL, listedAs: 'members', priority: 2 },
  stalls: { ...USUAL, listedAs: 'members', priority: 3 },
  lost: { ...USUAL, listedAs: 'members', priority: 4 },
  marked: { ...USUAL, priority: 5 },
  back: { ...USUAL, listedAs: 'members' },
  'not-ready': { ...USUAL, listedAs: 'members' },
  doubled: { ...USUAL, listedAs: 'members', verdict: { kind: 'degraded', fault: undefined } },
  weak: { ...USUAL, listedAs: 'none' },
  limit: USUAL,
  shortage: { ...USUAL, listedAs: 'members' },

  // These causes lie in consumers, or in jobs.
  unconsumed: { ...USUAL, verdict: { kind: 'too-few', fault: 'unconsumed' } },
  group: USUAL,
  unheld: USUAL,
  unread: { ...USUAL, settleMs: SETTLING_MS },
  job: USUAL,
  run: USUAL,
  missed: USUAL,

  // This cause is what Muster itself does: it keeps members out, refuses agents, or fails requests at a gateway.
  withheld: { ...USUAL, priority: 0 },

  // These causes limit what Muster itself can observe.
  bus: { ...USUAL, verdict: { kind: 'bus', fault: undefined } },
  kafka: USUAL,
  full: { ...USUAL, verdict: { kind: 'degraded', fault: undefined } },
  backlog: { ...USUAL, verdict: { kind: 'degraded', fault: undefined } },
  'entry-point': { ...USUAL, verdict: { kind: 'degraded', fault: undefined } },
  unwatched: { ...USUAL, verdict: { kind: 'degraded', fault: undefined } },

  // This cause keeps a problem open after its real cause has ended, until the affected services are well.
  recovery: { ...USUAL, listedAs: 'none' },
} as const satisfies Record<string, CauseTraits>;

export type CauseKind = keyof typeof CAUSE_TRAITS;

/** Selects the kinds of cause that have the given value in the given column. */
type KindsWith<Trait extends keyof CauseTraits, Value> = {
  [Kind in CauseKind]: (typeof CAUSE_TRAITS)[Kind] extends Record<Trait, Value> ? Kind : never;
}[CauseKind];

/** Selects the kinds of cause that need a rule of their own for the given column. */
export type KindsFromEvidence<Trait extends keyof CauseTraits> = KindsWith<Trait, 'from-evidence'>;

/** Gives the kinds of symptom that a kind of cause may have. */
export type SymptomKindOf<Kind extends CauseKind> = (typeof CAUSE_TRAITS)[Kind] extends { symptomKind: infer Named }
  ? Named & Selector
  : Symptom['kind'];

export const getTraits = ({ kind }: { readonly kind: CauseKind }): CauseTraits => CAUSE_TRAITS[kind];

/** True if the cause has this value in this column. The compiler then knows the fields that all such causes have. */
export const hasTrait = <
  Cause extends { readonly kind: CauseKind },
  Trait extends keyof CauseTraits,
  const Value extends CauseTraits[Trait],
>(
  cause: Cause,
  trait: Trait,
  value: Value,
): cause is Extract<Cause, { readonly kind: KindsWith<Trait, Value> }> => getTraits(cause)[trait] === value;
