/**
 * Defines what the text for one cause consists of, and what it may read. Text decides nothing: it only makes strings.
 */
import type { TimelineEntry } from '@muster/contracts';
import type { CauseOf } from '../links/cause.js';
import type { CauseKind } from '../links/traits.js';
import type { RatedIncident } from '../severity/severity.js';
import type { Context } from '../topology/topology.js';
import type { ServiceRelease } from '../verdict/verdict.js';

/** Extra spaces in these strings do no harm, because they are removed when the message is put together. */
export interface Words {
  /**
   * Says in one line what is wrong. A title about a service begins with the name of that service or of its members, so
   * that `title.ts` can join it to other text without repeating the name.
   */
  readonly title: string;
  /** Gives the evidence. */
  readonly reason: string;
  /** Says what to do, beginning with the first step. Its commands come from `commands.ts` of the reports. */
  readonly advice: string;
  readonly timeline?: readonly TimelineEntry[];
  /** True if the words say that queries wait for a lock. */
  readonly isLocked?: boolean;
}

/** Says why a service is slow or blocked. */
export interface Reason {
  /** Completes a title such as `shop is slow: …`. It is empty if the reason is not known. */
  readonly label: string;
  readonly evidence: string;
  readonly advice: string;
}

export interface WordingContext extends Context {
  readonly incident: RatedIncident;
}

export interface CauseContext extends WordingContext {
  readonly release: ServiceRelease | undefined;
}

/** A wording puts one kind of cause into words. */
export type Wording<Kind extends CauseKind> = (cause: CauseOf<Kind>, context: CauseContext) => Words;
