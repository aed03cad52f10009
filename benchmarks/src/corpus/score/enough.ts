/** Whether the first message is enough to act on: it has the right cause, and names every detail that the fault states. */

/** A table, a route, an error or a setting. A string must occur as it is. */
export type Detail = string | RegExp | LabelledDetail;

interface LabelledDetail {
  readonly label: string;
  readonly pattern: RegExp;
}

/** For a server or a process that is stopped, frozen or slow as a whole. The verdict already asks for its name. */
export const NO_DETAIL: readonly Detail[] = [];

/** The advice for any database that hangs speaks of locks, so it does not count. It ends where the details begin. */
const OUTSIDE_ADVICE = String.raw`(?<!^What to do(?:(?!^Details)[^])*)`;
export const LOCK: Detail = {
  label: 'a lock',
  pattern: new RegExp(String.raw`${OUTSIDE_ADVICE}\block(s|ed)?\b`, 'im'),
};
export const MEMORY = /heap|out of memory/i;

const BEFORE_TABLE = String.raw`(select|insert|update|delete|lock|find\w*|aggregate|table|relation|collection)`;

/** Routes and services are often named after tables, so the name counts only after a verb or a word such as "table". */
export const tableNamed = (name: string): LabelledDetail => ({
  label: `the table ${name}`,
  pattern: new RegExp(String.raw`\b${BEFORE_TABLE}( on| from| into)? ["']?(\w+\.)?${name.split('.').at(-1)}\b`, 'i'),
});

/** Victims are named too, so the sentence that names the culprit must have one of these words. */
function inRole(name: string, role: string, words: string): Detail {
  const between = String.raw`((?!\. ).)*`;
  return {
    label: `${name} as ${role}`,
    pattern: new RegExp(`${name}${between}(${words})|(${words})${between}${name}`, 'i'),
  };
}

export const heldBy = (route: string): Detail => inRole(route, 'the holder', 'hold|held|transaction');
export const loadedBy = (service: string): Detail =>
  inRole(service, 'the source of the load', 'suspect|rose|jumped|more queries');

export const formatDetail = (detail: Detail): string =>
  typeof detail === 'object' && 'label' in detail ? detail.label : detail.toString();

const isNamed = (detail: Detail, text: string): boolean =>
  typeof detail === 'string' ? text.includes(detail) : ('pattern' in detail ? detail.pattern : detail).test(text);

export const lackedBy = (text: string, details: readonly Detail[]): string[] =>
  details.filter((one) => !isNamed(one, text)).map(formatDetail);
