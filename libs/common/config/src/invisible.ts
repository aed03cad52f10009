/** Characters that cannot be seen, which come with text that was copied from a page or joined from several files. Pure. */

/** Spaces other than the plain one, and characters without width, such as the byte order mark. */
const INVISIBLE = String.raw`[\u00A0\u00AD\u1680\u2000-\u200B\u200E\u200F\u202F\u205F\u2060\u3000\uFEFF]`;
const WITHOUT_WIDTH = /[\u00AD\u200B\u200E\u200F\u2060\uFEFF]/;
const ONE = new RegExp(INVISIBLE, 'g');

const QUOTED = String.raw`(?<=^|[\s:,[{])(?:"(?:[^"\\\n]|\\.)*"|'[^'\n]*')`;
/** All releases must read the same `cluster.secret`, or a cluster splits during an upgrade. */
const CLUSTER_SECRET = String.raw`(?<=\bsecret: +)[^ \n]+`;
const BLANKS = String.raw`(?:[ \t]|${INVISIBLE})+`;
const TOKENS = new RegExp(`${QUOTED}|${CLUSTER_SECRET}|(${BLANKS})`, 'gm');

/**
 * Makes plain spaces of the invisible characters around the names and values of YAML. Those between quotes or inside a
 * value may be meant, and stay.
 */
export function withPlainSpaces(yaml: string): string {
  if (yaml.search(ONE) === -1) return yaml;
  return yaml.replaceAll(TOKENS, (token, blanks: string | undefined, at: number) => {
    if (blanks === undefined) return token;
    const isAfterSign = /(?:^|[\n:,[{]|(?:^|\s)-)$/.test(yaml.slice(Math.max(0, at - 3), at));
    const isBeforeSign = /^[\n#:,\]}]?$/.test(yaml.charAt(at + token.length));
    return isAfterSign || isBeforeSign
      ? token.replaceAll(ONE, (found) => (WITHOUT_WIDTH.test(found) ? '' : ' '))
      : token;
  });
}

const NAMES: Readonly<Record<string, string>> = { '\u00A0': 'no-break space', '\uFEFF': 'byte order mark' };

/** Puts the names of invisible characters in their place, for a message. */
export const withVisibleCharacters = (text: string): string =>
  text.replaceAll(ONE, (found) => {
    const code = found.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
    return `<${NAMES[found] ?? `invisible character U+${code}`}>`;
  });

/** Names the first invisible character of a text that must not be quoted; null if there is none. */
export function firstInvisible(text: string): string | null {
  const at = text.search(ONE);
  return at === -1 ? null : withVisibleCharacters(text.charAt(at));
}
