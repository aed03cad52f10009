/**
 * Reads `level=info msg="it is up" port=8080`, as logrus, go-kit, slog and Grafana's programs write. Pure.
 *
 * A line counts as logfmt when it is nothing but pairs and one of them names a level or a message: prose with an equals
 * sign is none.
 */
const KNOWN_KEY = /(?:^|\s)(?:level|lvl|severity|msg|message)=/;
/** A name, and a value bare or in quotes. Sticky: each begins where the last one ended. */
const PAIR = /([^\s="]{1,128})=(?:"([^"\\]*(?:\\.[^"\\]*)*)"|([^\s"]*))(?:\s+|$)/sy;
const ESCAPE = /\\(?:u([0-9a-fA-F]{4})|x([0-9a-fA-F]{2})|(.))/gs;
const CONTROLS: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r' };

export function parseLogfmt(text: string): Record<string, string> | null {
  if (!text.includes('=') || !KNOWN_KEY.test(text)) return null;
  const pairs: Record<string, string> = {};
  for (let at = 0; at < text.length; at = PAIR.lastIndex) {
    PAIR.lastIndex = at;
    const [, name, quoted, bare = ''] = PAIR.exec(text) ?? [];
    if (name === undefined) return null;
    if (name !== '__proto__') pairs[name] = quoted === undefined ? bare : unescaped(quoted);
  }
  return pairs;
}

const unescaped = (text: string): string =>
  text.includes('\\')
    ? text.replaceAll(ESCAPE, (_, unicode?: string, byte?: string, character = '') => {
        const code = unicode ?? byte;
        return code === undefined ? (CONTROLS[character] ?? character) : String.fromCharCode(Number.parseInt(code, 16));
      })
    : text;
