/** Patterns of names and addresses. Separate from the schemas, so that the fast readers work without zod. */
export const NODE_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/;
export const SERVICE = /^[a-z][a-z0-9-]{0,62}$/;
export const PROBE_URL = /^tcp:\/\/(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9._-]+):\d{1,5}$/;
