/** The SQL that finds records by their attributes. The column may be text or `jsonb`. Pure. */
import type { AttributeFilter, AttributeRule } from './attribute-rules.js';

/** Adds a parameter, and returns its placeholder. */
export type Bind = (value: unknown) => string;

const VALUE = `value #>> '{}'`;

export const matchesRule = ({ namePattern, valuePattern, text }: AttributeRule, bind: Bind): string =>
  hasAttribute(text, `key ~ ${bind(namePattern)} AND ${VALUE} ~ ${bind(valuePattern)}`, bind);

/** `->>` is several times as fast as `json_each`, but gives no text for a null, and the JSON of an object or an array. */
export const equalsAttribute = ({ name, value }: AttributeFilter, bind: Bind): string =>
  /^(?:null$|[[{])/.test(value)
    ? hasAttribute(value, `key = ${bind(name)} AND coalesce(${VALUE}, 'null') = ${bind(value)}`, bind)
    : `CASE WHEN strpos(attributes::text, ${bind(findPlainWord(value))}) > 0
        THEN (attributes::json ->> ${bind(name)}::text) = ${bind(value)} ELSE false END`;

/** Returns a part of this text that JSON writes without escapes. It rules most records out before they are parsed. */
const findPlainWord = (text: string): string =>
  text.split(/[^0-9A-Za-z]/).reduce((longest, word) => (word.length > longest.length ? word : longest));

/** SQL may have stored any JSON. */
const hasAttribute = (text: string, condition: string, bind: Bind): string =>
  `CASE WHEN lower(attributes::text COLLATE "C") LIKE ${bind(`{%${findPlainWord(text).toLowerCase()}%`)}
    THEN EXISTS (SELECT FROM json_each(attributes::json) WHERE json_typeof(value) NOT IN ('object', 'array') AND ${condition})
    ELSE false END`;
