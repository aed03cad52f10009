/** Patterns of hosts, such as `*.example.com` or `hooks-*.example.com:443`. A star stands for any characters, dots included. */
import type { Problem } from '@muster/contracts';
import { plain } from '@muster/explain';

/** Null if it can be used. */
export function hostPatternFault(pattern: string): string | null {
  const [, host, port = '1'] = /^([\w*-]+(?:\.[\w*-]+)*)(?::([1-9]\d*))?$/.exec(pattern) ?? [];
  if (host === undefined || Number(port) > 65_535)
    return `'${plain(pattern)}' is not a pattern of hosts: write it like *.example.com or hooks-*.example.com:443, without scheme and path`;
  return /\w/.test(host) ? null : `'${pattern}' would match every host: give a part of the name, as in *.example.com`;
}

/** Whether the problem is that of a dependency which has such a host among its names. */
export const isOnHosts = (pattern: string, { key, aliases = [] }: Problem): boolean =>
  key.startsWith('dependency/') && [key, ...aliases].some((name) => matchesHosts(pattern, name));

/** Whether the key is that of a dependency on such a host. It never backtracks, however many stars there are. */
export function matchesHosts(pattern: string, key: string): boolean {
  const [, host, port] = /^dependency\/(.+):(\d+)$/.exec(key) ?? [];
  const [glob = '', wantedPort = port] = pattern.split(':');
  if (host === undefined || wantedPort !== port) return false;
  const [first = '', ...parts] = glob.split('*');
  const last = parts.pop();
  if (last === undefined) return host === first;
  let from = first.length;
  for (const part of parts) {
    const at = host.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return host.startsWith(first) && host.slice(from).endsWith(last);
}
