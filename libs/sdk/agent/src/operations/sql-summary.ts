/** The verb and the main table of some SQL, in one pass. Where it is not sure, it gives the verb alone. */
import { type Dialect, SqlLexer, type Token } from './sql-lexer.js';

export interface SqlSummary {
  /** In upper case. Empty if it is none of the known ones. */
  verb: string;
  /** Without schema and quotes. */
  table: string | undefined;
  /** Whether its connection is in a transaction afterwards. Undefined: as before. */
  isInTransaction: boolean | undefined;
}

const setOf = (words: string): ReadonlySet<string> => new Set(words.split(' '));

const QUERIES = setOf('SELECT INSERT UPDATE DELETE MERGE');
const BEFORE_TABLE = setOf('INSERT REPLACE MERGE UPDATE TRUNCATE LOCK COPY CALL VACUUM ANALYZE OPTIMIZE');
const DEFINITIONS = setOf('CREATE ALTER DROP REFRESH REINDEX RENAME');
const BEGINNINGS = setOf('BEGIN START');
const ENDINGS = setOf('COMMIT ROLLBACK END ABORT UNLOCK');
const OTHERS = setOf('WITH SET SHOW SAVEPOINT RELEASE DO EXPLAIN EXECUTE FETCH DECLARE LISTEN NOTIFY FLUSH GRANT LOAD');
const VERBS = new Set([...QUERIES, ...BEFORE_TABLE, ...DEFINITIONS, ...BEGINNINGS, ...ENDINGS, ...OTHERS]);
/** They may stand where a table is expected. */
const MODIFIERS = setOf(
  'INTO TABLE TABLES ONLY IF NOT EXISTS IGNORE LOW_PRIORITY HIGH_PRIORITY DELAYED LATERAL CONCURRENTLY FULL VERBOSE ANALYZE',
);

class Scanner {
  token: Token = ';';
  /** Empty unless the token may be a keyword. */
  private keyword = '';
  private previous = '';

  constructor(readonly lexer: SqlLexer) {}

  get isInStatement(): boolean {
    return this.token !== ';' && this.token !== 'end' && this.token !== 'unsure';
  }

  advance(): Token {
    const isQualified = this.token === '.';
    this.previous = this.keyword;
    this.token = this.lexer.next();
    this.keyword = this.token === 'word' && !isQualified ? this.lexer.text.toUpperCase() : '';
    return this.token;
  }

  /** Reads the next statement as far as its table. */
  statement(): SqlSummary {
    while (this.advance() === '(');
    const verb = VERBS.has(this.keyword) ? this.keyword : '';
    const summary: SqlSummary = {
      verb: verb === 'START' ? 'BEGIN' : verb,
      table: undefined,
      isInTransaction: undefined,
    };
    if (verb === 'WITH' || QUERIES.has(verb)) this.query(summary);
    else if (BEFORE_TABLE.has(verb)) summary.table = this.table();
    else if (DEFINITIONS.has(verb)) summary.table = this.definedTable();
    else if (ENDINGS.has(verb) && !this.reaches('TO')) summary.isInTransaction = false;
    // MySQL holds these locks until UNLOCK.
    if (BEGINNINGS.has(verb) || verb === 'LOCK') summary.isInTransaction = true;
    return summary;
  }

  private reaches(keyword: string): boolean {
    while (this.isInStatement && this.keyword !== keyword) this.advance();
    return this.isInStatement;
  }

  private name(): string | undefined {
    if (this.token === 'quoted') return this.lexer.text.slice(1, -1);
    return this.token === 'word' ? this.lexer.text : undefined;
  }

  /** Reads the name after this token, and stops at the token after it. */
  private table(): string | undefined {
    do this.advance();
    while (MODIFIERS.has(this.keyword));
    let name = this.name();
    while (name !== undefined && this.advance() === '.') {
      this.advance();
      name = this.name();
    }
    return this.token === 'unsure' ? undefined : name;
  }

  private definedTable(): string | undefined {
    while (this.advance() === 'word') {
      if (this.keyword === 'TABLE' || this.keyword === 'VIEW') return this.table();
      if (this.keyword === 'INDEX') return this.reaches('ON') ? this.table() : undefined;
    }
    return undefined;
  }

  /** The table of the outermost query, or else the first one of a subquery. */
  private query(summary: SqlSummary): void {
    // For each open parenthesis, the verb of its query. The FROM of `EXTRACT(… FROM …)` has none.
    const outer: string[] = [];
    let verb = '';
    let aliases: Set<string | undefined> | undefined;
    while (this.isInStatement) {
      const { token, keyword } = this;
      const isVerb = (verb === '' || verb === 'WITH') && (keyword === 'WITH' || QUERIES.has(keyword));
      if (isVerb) verb = keyword;
      if (isVerb && outer.length === 0 && summary.verb === 'WITH') summary.verb = verb;
      const isSource = keyword === 'JOIN' || (keyword === 'FROM' && this.previous !== 'DISTINCT' && verb !== '');
      if (isSource || (isVerb && BEFORE_TABLE.has(verb))) {
        const table = this.table();
        const isFunction = isSource && this.token === '(';
        if (table === undefined || isFunction || aliases?.has(table.toLowerCase())) continue;
        summary.table = outer.length === 0 ? table : (summary.table ?? table);
        if (outer.length === 0) return;
        continue;
      }
      if (verb === 'WITH') (aliases ??= new Set()).add(this.name()?.toLowerCase());
      else if (token === ',') this.lexer.skipColumns();
      if (token === '(') outer.push(verb);
      if (token === '(' || token === ')') verb = token === '(' ? '' : (outer.pop() ?? '');
      this.advance();
    }
  }
}

/** Of several statements, the first one with a table gives the name. */
export function summaryOf(sql: string, dialect: Dialect): SqlSummary {
  const scanner = new Scanner(new SqlLexer(sql, dialect));
  const summary = scanner.statement();
  while (scanner.lexer.mayHaveMore) {
    while (scanner.isInStatement) scanner.advance();
    if (scanner.token !== ';') break;
    const { verb, table, isInTransaction } = scanner.statement();
    if (summary.table === undefined && table !== undefined) [summary.verb, summary.table] = [verb, table];
    summary.isInTransaction = isInTransaction ?? summary.isInTransaction;
  }
  // The part that was not read may hold the COMMIT.
  if (scanner.token === 'unsure') summary.isInTransaction &&= false;
  return summary;
}
