/** Muster's names for what clients of Consul register. Consul allows nearly any text. */
import { fnv1a } from '../dns/names.js';

const SERVICE_LENGTH_MAX = 63;
const NODE_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/;
/** Leaves room for a checksum. */
const READABLE_LENGTH_MAX = 118;

/** `Order_Service` becomes `order-service`. Queries use the same rule, so either name finds it. */
export function serviceNamed(name: string): string {
  const plain = name.toLowerCase().replaceAll(/[^a-z0-9-]/g, '-');
  return (/^[a-z]/.test(plain) ? plain : `s-${plain}`).slice(0, SERVICE_LENGTH_MAX);
}

/** An id is unique only on its host. Names that had to be changed get a checksum, so that they stay distinct. */
export function nodeIdOf(id: string, host: string): string {
  const name = `${id}-${host}`;
  if (NODE_ID.test(name)) return name;
  const readable = name.replaceAll(/[^A-Za-z0-9._-]+/g, '-').replace(/^[._-]+/, '');
  return `${readable.slice(0, READABLE_LENGTH_MAX) || 'member'}-${fnv1a(name).toString(16)}`;
}
