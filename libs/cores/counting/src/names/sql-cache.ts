/** Caches the summaries of SQL, because programs repeat their statements and a look-up costs much less than a scan. */
import { copyText } from './memoized.js';
import type { Dialect } from './sql-lexer.js';
import { type SqlSummary, summaryOf } from './sql-summary.js';

const LENGTH_MAX = 4096;
/** Limits the number of cached statements, and their total length. */
const KEPT_MAX = { count: 512, length: 262_144 };

export const cachedSummaries = (dialect: Dialect): ((sql: string) => Readonly<SqlSummary>) =>
  cachedStatements(dialect, (summary) => summary);

/** Caches what `derive` makes of the summary of each statement. */
export function cachedStatements<T>(dialect: Dialect, derive: (summary: SqlSummary) => T): (sql: string) => T {
  const statements = new Map<string, T>();
  let keptLength = 0;
  return (sql) => {
    // A statement that has its values in the text is not cached, because it rarely comes again.
    if (sql.length > LENGTH_MAX || sql.includes("'")) return derive(summaryOf(sql, dialect));
    const known = statements.get(sql);
    if (known !== undefined) return known;
    if (statements.size >= KEPT_MAX.count || keptLength + sql.length > KEPT_MAX.length) {
      statements.clear();
      keptLength = 0;
    }
    const copy = copyText(sql);
    const statement = derive(summaryOf(copy, dialect));
    statements.set(copy, statement);
    keptLength += copy.length;
    return statement;
  };
}
