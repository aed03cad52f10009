/** The SQL that finds records by their attributes. The column may be text or `jsonb`. Pure. */
import type { AttributeFilter, AttributeRule } from './attribute-rules.js';

/** Adds a parameter, and returns its placeholder. */
export type Bind = (value: unknown) => string;

const VALUE = `value #>> '{}'`;

export const matchesRule = ({ namePattern, valuePattern, text }: AttributeRule, bind: Bind): string =>
  hasAttribute(text, `key ~ ${bind(namePattern)} AND ${VALUE} ~ ${bind(valuePattern)}`, bind);

export const equalsAttribute = ({ name, value }: AttributeFilter, bind: Bind): string =>
  hasAttribute(value, `key = ${bind(name)} AND coalesce(${VALUE}, 'null') = ${bind(value)}`, bind);

/** Parsing is slow, so most records are ruled out by a word of the value first. SQL may have stored any JSON. */
function hasAttribute(text: string, condition: string, bind: Bind): string {
  const word = text.split(/[^0-9A-Za-z]/).reduce((longest, one) => (one.length > longest.length ? one : longest));
  return `CASE WHEN lower(attributes::text COLLATE "C") LIKE ${bind(`{%${word.toLowerCase()}%`)}
    THEN EXISTS (SELECT FROM json_each(attributes::json) WHERE json_typeof(value) NOT IN ('object', 'array') AND ${condition})
    ELSE false END`;
}
