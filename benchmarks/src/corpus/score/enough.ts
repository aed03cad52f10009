/** Whether the first message is enough to act on: it has the right cause, and names every detail that the fault states. */

/** A table, a route, an error or a setting. A string must occur as it is. */
export type Detail = string | RegExp | { readonly table: string };

/** For a server or a process that is stopped, frozen or slow as a whole. The verdict already asks for its name. */
export const NO_DETAIL: readonly Detail[] = [];

export const LOCK = /\block(s|ed)?\b/i;
export const MEMORY = /heap|out of memory/i;

/** A route that waits is named too, so the sentence that names the holder must speak of holding. */
export function heldBy(route: string): RegExp {
  const [holds, between] = ['(hold|held|transaction)', String.raw`((?!\. ).)*`];
  return new RegExp(`${route}${between}${holds}|${holds}${between}${route}`, 'i');
}

const BEFORE_TABLE = String.raw`select|insert|update|delete|lock|find\w*|aggregate|table|relation|collection`;

/** Routes and services are often named after tables, so the name counts only after a verb or a word such as "table". */
const tablePattern = (name: string): RegExp =>
  new RegExp(String.raw`\b(${BEFORE_TABLE})( on| from| into)? \W?(\w+\.)?${name.replace(/^\w+\./, '')}\b`, 'i');

export const formatDetail = (detail: Detail): string =>
  typeof detail === 'object' && 'table' in detail ? `the table ${detail.table}` : detail.toString();

function isNamed(detail: Detail, text: string): boolean {
  if (typeof detail === 'string') return text.includes(detail);
  return ('table' in detail ? tablePattern(detail.table) : detail).test(text);
}

export const lackedBy = (text: string, details: readonly Detail[]): string[] =>
  details.filter((one) => !isNamed(one, text)).map(formatDetail);
