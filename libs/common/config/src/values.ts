/** Reads single values and tokens. Unlike the index, it loads no schema, so that a short command starts quickly. */
export { readAccessMode } from './access-mode.js';
export { listedLines } from './listed-lines.js';
export { passFor } from './pass.js';
export { variableOf } from './placeholders.js';
export { withoutSecrets } from './without-secrets.js';
