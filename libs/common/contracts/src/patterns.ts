/** Patterns of names and addresses. Separate from the schemas, so that the fast readers work without zod. */
export const NODE_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/;
export const SERVICE = /^[a-z][a-z0-9-]{0,62}$/;
export const PROBE_URL = /^tcp:\/\/(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9._-]+):\d{1,5}$/;

const HOST = String.raw`(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9._-]+)`;
const PORT = ':[0-9]{1,5}';
const WEB = String.raw`([^\s/@]+@)?${HOST}(${PORT})?([/?#].*)?`;
/** The plain forms of addresses, for OpenAPI documents. Services decide with a URL parser. */
export const ADDRESS_FORM = `^((https?://)?${WEB}|tcp://${HOST}${PORT})$`;
export const CHECK_URL_FORM = `^(https?://${WEB}|(tcp|grpcs?)://${HOST}${PORT}(/.*)?)$`;
