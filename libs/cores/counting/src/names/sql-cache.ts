/** Caches the summaries of SQL, because programs repeat their statements and a look-up costs much less than a scan. */
import type { Dialect } from './sql-lexer.js';
import { type SqlSummary, summaryOf } from './sql-summary.js';

const LENGTH_MAX = 4096;
/** Limits the number of cached statements, and their total length. */
const KEPT_MAX = { count: 512, length: 262_144 };

/**
 * Returns V8's one shared copy of a text, which it keeps of every property name. A statement that is a literal in the
 * program then equals its key by identity, and the key keeps no longer text alive of which the statement is a slice.
 */
const intern = (text: string): string => Object.keys({ __proto__: null, [text]: true })[0] ?? text;

export const cachedSummaries = (dialect: Dialect): ((sql: string) => Readonly<SqlSummary>) =>
  cachedStatements(dialect, (summary) => summary);

/** Caches what `derive` makes of the summary of each statement. */
export function cachedStatements<T>(dialect: Dialect, derive: (summary: SqlSummary) => T): (sql: string) => T {
  const statements = new Map<string, T>();
  let keptLength = 0;
  return (sql) => {
    const known = sql.length > LENGTH_MAX ? undefined : statements.get(sql);
    if (known !== undefined) return known;
    // A statement that has its values in the text is not cached, because it rarely comes again.
    if (sql.length > LENGTH_MAX || sql.includes("'")) return derive(summaryOf(sql, dialect));
    if (statements.size >= KEPT_MAX.count || keptLength + sql.length > KEPT_MAX.length) {
      statements.clear();
      keptLength = 0;
    }
    const copy = intern(sql);
    const statement = derive(summaryOf(copy, dialect));
    statements.set(copy, statement);
    keptLength += copy.length;
    return statement;
  };
}
