/** Defines the answer with which a request for a silence or a mute is refused. */

export interface Refusal {
  /**
   * The value is `invalid` if the request can never succeed, and `conflict` if it only does not fit the current state.
   */
  readonly refused: 'invalid' | 'conflict';
  readonly message: string;
}

export const refuseAsInvalid = (message: string): Refusal => ({ refused: 'invalid', message });
export const refuseAsConflict = (message: string): Refusal => ({ refused: 'conflict', message });
