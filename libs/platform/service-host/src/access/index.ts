/** What the command line needs to know of tokens. It loads no Nest. */
export { SEALED_TOKENS, signatureForTokens } from './sealed-tokens.js';
export { digestOf, grantOf, idOfToken, readTokens, type Role, ROLES } from './tokens.js';
