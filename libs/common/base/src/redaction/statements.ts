/** Separates a database server's message from the statement that a library has put around it. */
const STATEMENT =
  /\b(?:select\b(?=.{0,2000}\bfrom\b| [\d*'"`$]| \w{1,64}\()|(?:insert|replace|merge)(?: \w{1,8}){0,2} into|update \S{1,130} set|delete from|call [\w."`]{1,130}\( ?(?:[$?\d]|[EN]?')|with \S{1,64} as \(|do \$|(?:create|alter|drop|truncate) (?:table|user|role|index))/i;
/** Servers do not escape the quotation marks inside a value, so it reaches to the last mark. */
const VALUE_LEAD = String.raw`(?:\w:|\bvalue|\bentry|\bnear) `;
const VALUE_START = new RegExp(`${VALUE_LEAD}(["'])`);
const BEFORE_VALUE = new RegExp(`${VALUE_LEAD}$`);
const LITERAL_OR_DASH = /'[^'\\]*(?:\\.[^'\\]*)*'?|"[^"]*"?|\$\$.*?(?:\$\$|$)| - /gs;
const AFTER_VALUE = /' for (?:key|column) '[\w.]{1,130}'[^']{0,100}$/;
const PRISMA_CALL = /Invalid `[^`\n]{1,200}` invocation/;
/** PostgreSQL's client library quotes the statement with its values, and may cut it inside of one. */
const STATEMENT_EXCERPT = /(?:^|\n)LINE \d+: [^]*/;

/** Removes what PostgreSQL, Prisma, Drizzle and Redis list without quotation marks. Needs the original line breaks. */
export function withoutArguments(text: string): string {
  const at = text.search(PRISMA_CALL);
  const reasonAt = text.trimEnd().lastIndexOf('\n');
  return (at < 0 ? text : text.slice(0, at) + (reasonAt > at ? text.slice(reasonAt) : 'Invalid invocation'))
    .replace(STATEMENT_EXCERPT, '')
    .replace(/Failed query: [^]*/, 'Failed query: [SQL]')
    .replace(/\b(params:|PARAMETERS:|bindings:|args beginning with:|Failing row contains)\s[^]*/, '$1 [values]');
}

export function withoutQuotedValue(text: string): string {
  const found = VALUE_START.exec(text);
  if (found === null) return text;
  const [opening, mark = ''] = found;
  const start = found.index + opening.length;
  const end = (mark === "'" ? AFTER_VALUE.exec(text)?.index : undefined) ?? text.lastIndexOf(mark);
  return `${text.slice(0, start)}…${end < start ? mark : text.slice(end)}`;
}

/** Knex writes `STATEMENT - MESSAGE`. The message follows the last dash outside literals and quoted values. */
export function afterStatement(text: string): string | undefined {
  let message: string | undefined;
  for (const { 0: found, index } of text.matchAll(LITERAL_OR_DASH)) {
    if (found === ' - ') message = text.slice(index + found.length);
    else if (BEFORE_VALUE.test(text.slice(Math.max(0, index - 7), index))) break;
  }
  return message;
}

export function withoutStatement(line: string): string {
  const at = line.search(STATEMENT);
  if (at < 0) return line;
  const message = afterStatement(line.slice(at));
  return `${line.slice(0, at)}[SQL]${message === undefined ? '' : ` - ${message}`}`;
}
