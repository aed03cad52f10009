/**
 * Finds the settings in a parsed configuration file, under the names that people type. Pure.
 *
 * `failure: {timeoutMs: …}` may also be written with dots, below `cluster`, without `Ms`, and in any case or with `-`
 * and `_` between the words.
 */
import { didYouMean } from './did-you-mean.js';
import { KNOWN_SECTIONS } from './known-names.js';
import type { Leaf } from './leaf.js';
import { shown } from './wording.js';

export interface FileSettings {
  /** By the key of the setting. */
  readonly values: ReadonlyMap<string, unknown>;
  readonly problems: readonly string[];
}

export const isMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const plain = (name: string): string =>
  name.toLowerCase().replaceAll(/[-_]/g, '').replace('stabilization', 'stabilisation');

/** The section that a top-level key or a dotted name begins with, if any service has it. */
export const sectionOf = (name: string, own: readonly string[]): string | undefined =>
  [...own, ...KNOWN_SECTIONS].find((section) => plain(section) === plain(name).split('.')[0]);

/** `own` are the sections of this service; those of other services are skipped. */
export function fileSettings(
  document: Readonly<Record<string, unknown>>,
  { leaves, own, path }: { readonly leaves: readonly Leaf[]; readonly own: readonly string[]; readonly path: string },
): FileSettings {
  const values = new Map<string, unknown>();
  const writtenAs = new Map<string, string>();
  const problems: string[] = [];
  const visit = (written: string, value: unknown): void => {
    const name = withoutCluster(written, leaves, own);
    const section = sectionOf(name, own);
    const leaf = leafNamed(name, leaves);
    // Without a blank after the colon, YAML takes the value for a part of the name. The value may be a secret.
    if (written.includes(':') && (section === undefined || own.includes(section)))
      problems.push(`${written.split(':', 1)[0]} in ${path}: put a blank after the colon`);
    else if (section === undefined)
      problems.push(
        `${written} in ${path}: no section has this name${didYouMean(name.split('.')[0] ?? '', [...own, ...KNOWN_SECTIONS])}`,
      );
    else if (!own.includes(section)) return;
    else if (leaf !== undefined) {
      const before = writtenAs.get(leaf.key);
      if (before !== undefined)
        problems.push(`${leaf.key} is set twice in ${path}, as ${before} and as ${written}: take one out`);
      writtenAs.set(leaf.key, written);
      values.set(leaf.key, value);
    } else if (isMap(value) && (!name.includes('.') || isGroup(name, leaves)))
      for (const [inner, held] of Object.entries(value)) visit(`${written}.${inner}`, held);
    else if (name.includes('.')) {
      const names = leaves.filter((one) => one.path[0] === section).map((one) => one.path[1]);
      problems.push(
        `${written} in ${path}: no setting has this name${didYouMean(name.slice(name.indexOf('.') + 1), names)}`,
      );
    } else if (value !== null && value !== undefined)
      problems.push(`${written} in ${path} is ${shownAsSection(value)}: a section holds "name: value" lines`);
  };
  for (const [name, value] of Object.entries(document)) visit(name, value);
  return { values, problems };
}

/** Text in place of a section is often a setting without a blank after its colon, such as `secret:abc`. */
export const shownAsSection = (value: unknown): string =>
  typeof value === 'string' ? 'a single value' : Array.isArray(value) ? 'a list' : shown(value);

function leafNamed(name: string, leaves: readonly Leaf[]): Leaf | undefined {
  const wanted = plain(name);
  return (
    leaves.find(({ key }) => plain(key) === wanted) ??
    leaves.find(({ key }) => key.endsWith('Ms') && plain(key) === `${wanted}ms`)
  );
}

/** Such as `cluster.redis`, for `cluster.redis.host`. */
const isGroup = (name: string, leaves: readonly Leaf[]): boolean =>
  leaves.some(({ key }) => plain(key).startsWith(`${plain(name)}.`));

/** `cluster.gossip.fanout` is `gossip.fanout`. The settings of `cluster` itself come first. */
function withoutCluster(name: string, leaves: readonly Leaf[], own: readonly string[]): string {
  const rest = /^cluster\.(.+)$/i.exec(name)?.[1];
  if (rest === undefined || sectionOf(rest, own) === undefined) return name;
  return isGroup(`cluster.${rest.split('.')[0]}`, leaves) ? name : rest;
}
