/** Declares what the core needs to know about the shell that feeds it. */
import type { ErrorReader } from './failure.js';
import type { WorkNames } from './names/work-names.js';

export interface Sight {
  readonly errors: ErrorReader;
  readonly names: WorkNames;
  /**
   * True if the shell knows for every call and error to which work it belongs. Only then does work without a failed
   * call prove that no call was at fault.
   */
  readonly hasContext: () => boolean;
  /** True if the shell sees the errors that are logged outside of all work. */
  readonly seesLogs?: boolean;
  /** True if the process has a Kafka client. Only such a process reports its flows of records. */
  readonly usesKafka: () => boolean;
}
