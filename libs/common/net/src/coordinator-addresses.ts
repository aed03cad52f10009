/** Resolves `cluster.coordinators`: a `dns+` URL expands to all current addresses of its name. */
import { memberResolver } from './names/member-lookups.js';

export type Lookup = (host: string) => Promise<readonly string[]>;

/** Names that do not resolve now are left out: the next round asks again. In the order of `urls`, each address once. */
export async function coordinatorAddresses(urls: readonly string[], resolve: Lookup = addressesOf): Promise<string[]> {
  const found = await Promise.all(urls.map((url) => expanded(url, resolve)));
  return [...new Set(found.flat().map((url) => url.replace(/\/$/, '')))];
}

/** Returns the list itself or, if it has `dns+` names whose addresses may change, a function to poll. */
export function coordinatorSource(urls: readonly string[]): readonly string[] | (() => Promise<readonly string[]>) {
  return urls.some((url) => url.startsWith('dns+')) ? () => coordinatorAddresses(urls) : urls;
}

async function expanded(url: string, resolve: Lookup): Promise<string[]> {
  if (!url.startsWith('dns+')) return [url];
  const { protocol, hostname, port, pathname } = new URL(url.slice('dns+'.length));
  const addresses = await resolve(hostname).catch(() => []);
  const at = port === '' ? '' : `:${port}`;
  return addresses.map((address) => `${protocol}//${address.includes(':') ? `[${address}]` : address}${at}${pathname}`);
}

async function addressesOf(host: string): Promise<string[]> {
  return (await memberResolver.find(host)).toSorted();
}
