/** Reads the files by which Linux resolves names: `hosts`, `resolv.conf` and `nsswitch.conf`. */
import { readFileSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { hostname } from 'node:os';

export interface SearchRules {
  readonly domains: readonly string[];
  /** A name with fewer dots is tried in the domains first. */
  readonly ndots: number;
}

export interface SystemNames {
  /** Addresses by name in lower case. */
  readonly hosts: ReadonlyMap<string, readonly string[]>;
  readonly search: SearchRules;
  /** The system also knows names from other sources than these two, such as mDNS. */
  readonly hasOtherSources: boolean;
}

const NDOTS_MAX = 15;

const wordsByLine = (text: string): string[][] =>
  text.split('\n').map((line) => line.replace(/[#;].*/, '').match(/\S+/g) ?? []);

export function parseHosts(text: string): SystemNames['hosts'] {
  const hosts = new Map<string, string[]>();
  for (const [address = '', ...names] of wordsByLine(text.toLowerCase()))
    if (isIP(address) !== 0)
      for (const name of names) hosts.set(name, [...new Set([...(hosts.get(name) ?? []), address])]);
  return hosts;
}

/** As in resolv.conf(5): the last list of domains counts, the environment comes first, and the default is our domain. */
export function parseSearchRules(text: string, env: NodeJS.ProcessEnv, ownName: string): SearchRules {
  const lines = wordsByLine(text);
  const listed = lines.findLast(([key]) => key === 'search' || key === 'domain')?.slice(1);
  const domains = env['LOCALDOMAIN']?.split(/\s+/) ?? listed ?? [ownName.replace(/^[^.]*\.?/, '')];
  const options = [...lines.filter(([key]) => key === 'options').flat(), env['RES_OPTIONS']].join(' ');
  const ndots = Number([...options.matchAll(/\bndots:(\d+)/g)].at(-1)?.[1] ?? 1);
  return {
    domains: domains.map((domain) => domain.replace(/\.$/, '')).filter((domain) => domain !== ''),
    ndots: Math.min(ndots, NDOTS_MAX),
  };
}

export function listsOtherSources(nsswitch: string): boolean {
  const sources = /^\s*hosts:([^#\n]*)/m.exec(nsswitch)?.[1] ?? '';
  return sources.replace(/\[[^\]]*\]|\b(files|dns)\b/g, '').trim() !== '';
}

/** The full names to ask for, in their order. */
export function candidatesOf(name: string, { domains, ndots }: SearchRules): string[] {
  if (name.endsWith('.')) return [name.slice(0, -1)];
  const searched = domains.map((domain) => `${name}.${domain}`);
  return name.split('.').length > ndots ? [name, ...searched] : [...searched, name];
}

/** Parses a file again only when it has changed. A missing file counts as empty. It reads without the thread pool. */
function watched<T>(path: string, parse: (text: string) => T): () => T {
  let known: { readonly version: string; readonly value: T } | undefined;
  return () => {
    const stats = statSync(path, { throwIfNoEntry: false });
    const version = `${stats?.ino} ${stats?.size} ${stats?.mtimeMs}`;
    if (known?.version !== version) known = { version, value: parse(stats ? readFileSync(path, 'utf8') : '') };
    return known.value;
  };
}

/** The function returns null where only the system can resolve names: not on Linux, or without access to the files. */
export function watchSystemNames(folder = '/etc'): () => SystemNames | null {
  const hosts = watched(`${folder}/hosts`, parseHosts);
  const search = watched(`${folder}/resolv.conf`, (text) => parseSearchRules(text, process.env, hostname()));
  const hasOtherSources = watched(`${folder}/nsswitch.conf`, listsOtherSources);
  return () => {
    if (process.platform !== 'linux') return null;
    try {
      return { hosts: hosts(), search: search(), hasOtherSources: hasOtherSources() };
    } catch {
      return null;
    }
  };
}
