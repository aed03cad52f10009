/** The fields parsed from a line, before defaults and length limits are applied. */
import type { LogLevel, LogRecord } from '@muster/contracts';

export type Attributes = LogRecord['attributes'];

/** The message of a record that was sent without one. */
export const NO_MESSAGE = '(no message)';

export interface Reading {
  readonly timeUnixMs?: number | undefined;
  readonly level?: LogLevel | undefined;
  readonly service?: string | undefined;
  readonly message?: string | undefined;
  /** Everything else that the line holds. */
  readonly attributes: Attributes;
  /** A time that can be read in two ways, as it was written. */
  readonly ambiguousTime?: string | undefined;
  /** The line begins as JSON, but had to be read as text. */
  readonly isBrokenJson?: boolean;
}
