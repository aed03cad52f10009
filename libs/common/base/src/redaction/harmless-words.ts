/** The shapes that a word must have to leave a process. A word of any other shape is masked, wherever it comes from. */
const WORD_LENGTH_MAX = 300;
const DIGITS_MAX = 5;

const HOST = String.raw`(?:[a-z\d_][a-z\d_.-]*|\[[\da-f:.]+\]|[\da-f]{0,4}:[\da-f:.]+)`;
const ADDRESS = new RegExp(String.raw`^${HOST}:\d{1,5}$`);
const URL_PARTS = new RegExp(String.raw`^([a-z][a-z\d+]{0,15}://)?(.*@)?(${HOST}(?::\d{1,5})?)([/?#].*)?$`);
const SHAPES = [
  ADDRESS,
  /^\d{1,9}(?:\.\d{1,3})?(?:ms|s|[kKMG]i?B)$/,
  /^v?\d{1,3}\.\d{1,3}\.\d{1,3}$/,
  // SQLSTATE, and the codes of MongoDB, Prisma, TypeScript, Node, MySQL and SQLite.
  /^(?:\d[\dA-Z]{2}\d[\dA-Z]|E2BIG|[A-Z]{1,2}\d{3,5}|(?:ERR?|SQLITE)_[A-Z\d_]+)$/,
  /^[A-Z][A-Za-z\d]{0,50}(?:Error|Exception)$/,
  /^(?:[Ii]\/[Oo]|TCP\/IP|Hostname\/IP|SSL\/TLS|and\/or|HTTP\/[\d.]{1,3}|\d{1,3}\/\d{1,3}|(?:application|text)\/(?:json|xml|html|plain))$/,
];

const PLAIN = /^(?:\p{Lu}?[\p{Ll}\p{M}]{1,20}|\p{Lu}{1,16}|[\p{Lo}\p{Lm}\p{M}、。，]{1,40})$/u;
/** Such as `0`, `utf8` and `S3`. */
const NUMBERED = /^(?:[A-Z]?[a-z]{1,4}|[A-Z]{1,4}|IPv|TLSv|SSLv)?\d+$/;
const HUMP = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])|./g;
const SYLLABLES = /^(?=.*[aeiouyAEIOU])[A-Za-z][a-z]{2,15}$/;
const SHORT_HUMP =
  /^(?:as|at|by|db|id|if|in|is|js|ms|my|no|of|on|or|pg|to|up|api|css|csv|dns|html|https?|iso|json|jwt|orm|pdf|ql|rpc|sms|sql|ssl|tcp|tls|ur[il]|utc|uuid|xml)$/i;

const countOf = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;
const isCamelCase = (part: string): boolean =>
  (part.match(HUMP) ?? []).every((hump) => SYLLABLES.test(hump) || SHORT_HUMP.test(hump));

/** Random letters have fewer vowels and more rare consonants than language has. Short names are too short to tell. */
function readsAsLanguage(name: string): boolean {
  const letters = countOf(name, /[a-z]/gi);
  return letters < 14 || (countOf(name, /[aeiouy]/gi) >= letters / 5 && countOf(name, /[jxz]|q(?![ul])/gi) <= 2);
}

/** A name in snake, kebab or camel case. */
function isName(name: string): boolean {
  const parts = name.split(/[_$'’-]/);
  const isOneCase = name === name.toLowerCase() || name === name.toUpperCase();
  const isPart = (part: string): boolean => PLAIN.test(part) || NUMBERED.test(part) || isCamelCase(part);
  return (
    readsAsLanguage(name) && parts.every(isOneCase || name.length < 14 || parts.length === 1 ? isPart : isCamelCase)
  );
}

/** Whether it is a plain word, a short number, a code, an identifier or `host:port`. */
export function isHarmlessWord(word: string): boolean {
  if (word.length > WORD_LENGTH_MAX) return false;
  if (SHAPES.some((shape) => shape.test(word))) return true;
  return countOf(word, /\d/g) <= DIGITS_MAX && countOf(word, /\d+/g) <= 2 && word.split('.').every(isName);
}

/** Of a URL or connection string, only scheme, host and port stay. */
function maskedAddress(word: string): string {
  const [, scheme = '', credentials, place = '', rest] = URL_PARTS.exec(word) ?? [];
  if (scheme === '' && !ADDRESS.test(place)) return word.startsWith('/') ? '/…' : word.includes('@') ? '…@…' : '…';
  // The `@` may belong to a mail address in the path, or to a password.
  if (rest?.includes('@') || /^[^:]*[/?#]|:\d+[/?#]/.test(credentials ?? '')) return `${scheme}…`;
  return `${scheme}${credentials ? '…@' : ''}${place}${rest ? '/…' : ''}`;
}

function maskedCore(core: string): string {
  if (isHarmlessWord(core)) return core;
  const [, name] = /^([\w.-]+)=[^=]/.exec(core) ?? [];
  if (name !== undefined && isHarmlessWord(name)) return `${name}=…`;
  if (/[@/]/.test(core)) return maskedAddress(core);
  // Code, such as `rows[0].total` and `varying(20)`.
  return core.split(/\)=\(…|[()[\]<>"…]|\?\./).every(isHarmlessWord) ? core : '…';
}

const PUNCTUATED = /^((?:["'`({<#*]|\[(?![\da-f:.]+\]:\d)){0,4})(.*?)(["'`)\]}>.,;:!?*%]{0,6})$/;
const SIGNS = /^[\p{P}\p{S}]{1,5}$/u;

export function splitPunctuation(word: string): { before: string; core: string; after: string } {
  const [, before = '', core = word, after = ''] = PUNCTUATED.exec(word) ?? [];
  return { before, core, after };
}

/** `line` has single spaces between its words. */
export function maskUnknownWords(line: string): string {
  const words = line.split(' ').map((word, at, all) => {
    if (word.length > WORD_LENGTH_MAX) return '…';
    const { before, core, after } = splitPunctuation(word);
    const previous = all[at - 1] ?? '';
    const isHost = /^(?:ENOTFOUND|EAI_AGAIN)$/.test(previous) && ADDRESS.test(`${core}:1`);
    const isModule = /^(?:module|package)$/.test(previous) && core.replace(/^@/, '').split('/').every(isHarmlessWord);
    const isAmount = /^\d{1,9}$/.test(core) && /^(?:ms|milliseconds|bytes)\b/.test(all[at + 1] ?? '');
    return isHost || isModule || isAmount || SIGNS.test(word) ? word : before + maskedCore(core) + after;
  });
  return words.join(' ');
}
