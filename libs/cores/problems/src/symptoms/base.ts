/** Declares what every symptom has. */

export interface Base {
  /** The key that a problem would have if this symptom were its cause, such as `service/orders`. */
  readonly key: string;
  /**
   * True if the symptom is bad enough for a problem. Other symptoms only confirm or pass on trouble that is elsewhere.
   */
  readonly isMaterial: boolean;
  readonly sinceUnixMs: number;
  /** Only a loss has a form. */
  readonly form?: undefined;
  /**
   * True if the failures have ended, and the member is only still marked as failing or still has a low health score.
   */
  readonly isLeftOver?: boolean;
  /** True if later reports show that the trouble has stopped. The symptom then only keeps an open problem open. */
  readonly hasEnded?: boolean;
}
