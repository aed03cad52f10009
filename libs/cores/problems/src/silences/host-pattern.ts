/**
 * Validates and matches patterns of hosts, such as `*.example.com` or `hooks-*.example.com:443`. A star matches any
 * characters, including dots. A pattern without a port matches every port.
 */
import type { Problem } from '@muster/contracts';
import { plain } from '@muster/explain';

/** Returns a message that says why the pattern is invalid, or null if the pattern is valid. */
export function findHostPatternFault(pattern: string): string | null {
  const [, host, port = '1'] = /^([\w*-]+(?:\.[\w*-]+)*)(?::([1-9]\d*))?$/.exec(pattern) ?? [];
  if (host === undefined || Number(port) > 65_535)
    return `'${plain(pattern)}' is not a pattern of hosts: write it like *.example.com or hooks-*.example.com:443, without scheme and path`;
  return /\w/.test(host) ? null : `'${pattern}' would match every host: give a part of the name, as in *.example.com`;
}

/** True if the problem is about a dependency, and any name of that dependency matches the pattern. */
export const isOnHosts = (pattern: string, { key, aliases = [] }: Problem): boolean =>
  key.startsWith('dependency/') && [key, ...aliases].some((name) => matchesHosts(pattern, name));

/** True if the key names a dependency whose host and port match the pattern. */
export function matchesHosts(pattern: string, key: string): boolean {
  const [, host, port] = /^dependency\/(.+):(\d+)$/.exec(key) ?? [];
  const [glob = '', wantedPort = port] = pattern.split(':');
  return host !== undefined && wantedPort === port && matchesGlob(glob, host);
}

/**
 * Matches a host name against a glob without backtracking, so that a pattern with many
 * stars cannot slow the coordinator.
 */
function matchesGlob(glob: string, host: string): boolean {
  const [prefix = '', ...middleParts] = glob.split('*');
  const suffix = middleParts.pop();
  if (suffix === undefined) return host === prefix;
  let position = prefix.length;
  for (const part of middleParts) {
    const index = host.indexOf(part, position);
    if (index < 0) return false;
    position = index + part.length;
  }
  return host.startsWith(prefix) && host.slice(position).endsWith(suffix);
}
