/** The options of the `muster token` commands. */
export interface TokenFlags {
  readonly data?: string;
  readonly role?: readonly string[];
  readonly service?: readonly string[];
  /** Milliseconds. */
  readonly grace?: number;
  readonly json?: boolean;
  readonly yes?: boolean;
}
