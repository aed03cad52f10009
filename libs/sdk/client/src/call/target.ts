/** Turns a caller's target into a request path, which can never name another host. Pure. */
import { leadsElsewhere, pathIn } from '@muster/routing';

/** Returns path and query. Throws with advice if the target is invalid. */
export function targetOf(service: string, given: string | URL): string {
  const text = String(given);
  const base = new URL(`http://${service}/`);
  const url = URL.canParse(text, base.href) ? new URL(text, base) : null;
  const isOurs = url !== null && url.host === base.host && /^https?:$/.test(url.protocol) && url.username === '';
  if (!isOurs)
    throw new TypeError(
      `'${text}' is no path at the service ${service}: write one with a single slash in front, such as /invoices/7; which host answers is chosen for you`,
    );
  // The URL parser has already resolved `..`, so check the original text.
  const path = pathIn(text.replace(/^[a-z]+:\/\/[^/?#]*/i, ''));
  if (leadsElsewhere(path))
    throw new TypeError(
      `'${text}' has a part that leads up (..), or that some servers read so: write the path it leads to, and check parts that come from users`,
    );
  return url.pathname + url.search;
}

/** Puts the instance's base path in front, unless the caller has written it already. */
export const pathAt = ({ basePath }: { readonly basePath?: string }, path: string): string =>
  basePath === undefined || `${pathIn(path)}/`.startsWith(`${basePath}/`) ? path : basePath + path;
