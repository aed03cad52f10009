/** How a coordinator asks an address who answers there (ADR 041). Without schemas, so that agents need not load zod. */

/** Agents answer a GET of this path themselves, if it has the header. */
export const IDENTITY_PATH = '/muster/identity';
/** The port from which the asker has connected. An agent that sees another one is behind a proxy, and names nobody. */
export const IDENTITY_HEADER = 'muster-source-port';

/**
 * How a member can prove that its address leads to it. `http`: its agent answers the question. `port`: it listens on the
 * port that it announces, so its probe port shows where the address leads. The value joins these by `+`, or is `none`.
 */
export const PROOF_TAG = 'muster-proof';
