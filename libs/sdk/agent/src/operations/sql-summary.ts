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
/**
 * A table follows each of these verbs, after any of the listed modifiers in their order. Anywhere else such a word is a
 * name, as in `SELECT * FROM tables`.
 */
const MODIFIERS_BY_VERB: ReadonlyMap<string, readonly string[]> = new Map([
  ['INSERT', ['LOW_PRIORITY', 'DELAYED', 'HIGH_PRIORITY', 'IGNORE', 'INTO']],
  ['REPLACE', ['LOW_PRIORITY', 'DELAYED', 'INTO']],
  ['MERGE', ['INTO', 'ONLY']],
  ['UPDATE', ['LOW_PRIORITY', 'IGNORE', 'ONLY']],
  ['TRUNCATE', ['TABLE', 'ONLY']],
  ['LOCK', ['TABLES', 'TABLE', 'ONLY']],
  ['COPY', []],
  ['CALL', []],
  ['VACUUM', ['FULL', 'FREEZE', 'VERBOSE', 'ANALYZE']],
  ['ANALYZE', ['VERBOSE', 'NO_WRITE_TO_BINLOG', 'LOCAL', 'TABLES', 'TABLE']],
  ['OPTIMIZE', ['NO_WRITE_TO_BINLOG', 'LOCAL', 'TABLES', 'TABLE']],
]);
const SOURCE_MODIFIERS = ['LATERAL', 'ONLY'];
const DEFINITION_MODIFIERS = ['CONCURRENTLY', 'IF', 'NOT', 'EXISTS', 'ONLY'];
const DEFINITIONS = setOf('CREATE ALTER DROP REFRESH REINDEX RENAME');
const BEGINNINGS = setOf('BEGIN START');
const ENDINGS = setOf('COMMIT ROLLBACK END ABORT UNLOCK');
const OTHERS = setOf('WITH SET SHOW SAVEPOINT RELEASE DO EXPLAIN EXECUTE FETCH DECLARE LISTEN NOTIFY FLUSH GRANT LOAD');
const VERBS = new Set([...QUERIES, ...MODIFIERS_BY_VERB.keys(), ...DEFINITIONS, ...BEGINNINGS, ...ENDINGS, ...OTHERS]);
/** On MySQL, Sequelize puts the schema inside the quotes of the table, as in `tenant.users`. */
const QUOTED_SCHEMA = /^[\p{L}\d_$.-]*\./u;
/** On PostgreSQL, Sequelize's `findOrCreate` wraps its INSERT in a function. The table follows this text. */
const SEQUELIZE_INSERT = ' OR REPLACE FUNCTION pg_temp.testfunc(OUT response ';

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
    else if (MODIFIERS_BY_VERB.has(verb)) summary.table = this.table(MODIFIERS_BY_VERB.get(verb));
    else if (verb === 'CREATE' && this.lexer.skip(SEQUELIZE_INSERT))
      [summary.verb, summary.table] = ['INSERT', this.table()];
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
  private table(modifiers: readonly string[] = []): string | undefined {
    this.advance();
    for (const modifier of modifiers) if (this.keyword === modifier) this.advance();
    let name = this.name();
    while (name !== undefined && this.advance() === '.') {
      this.advance();
      name = this.name();
    }
    // In the faulty `tenant-a.users`, the word before the hyphen is a part of the schema.
    const isIncomplete = this.token === 'unsure' || (this.token === 'other' && this.lexer.text === '-');
    return isIncomplete ? undefined : name?.replace(QUOTED_SCHEMA, '');
  }

  private definedTable(): string | undefined {
    while (this.advance() === 'word') {
      if (this.keyword === 'TABLE' || this.keyword === 'VIEW') return this.table(DEFINITION_MODIFIERS);
      if (this.keyword === 'INDEX') return this.reaches('ON') ? this.table(['ONLY']) : undefined;
    }
    return undefined;
  }

  /**
   * The table of the outermost query, or else the first one of a subquery. A SELECT whose WITH clause writes is named
   * after that write, because the write takes the locks.
   */
  private query(summary: SqlSummary): void {
    // For each open parenthesis, the verb of its query. The FROM of `EXTRACT(… FROM …)` has none.
    const outer: string[] = [];
    let verb = '';
    let aliases: Set<string | undefined> | undefined;
    let write: Pick<SqlSummary, 'verb' | 'table'> | undefined;
    while (this.isInStatement) {
      const { token, keyword } = this;
      const isVerb = (verb === '' || verb === 'WITH') && (keyword === 'WITH' || QUERIES.has(keyword));
      if (isVerb) verb = keyword;
      if (isVerb && outer.length === 0 && summary.verb === 'WITH') summary.verb = verb;
      const isSource = keyword === 'JOIN' || (keyword === 'FROM' && this.previous !== 'DISTINCT' && verb !== '');
      if (isSource || (isVerb && MODIFIERS_BY_VERB.has(verb))) {
        const table = this.table(isSource ? SOURCE_MODIFIERS : MODIFIERS_BY_VERB.get(verb));
        const isFunction = isSource && this.token === '(';
        if (table === undefined || isFunction) continue;
        if (verb !== 'SELECT' && QUERIES.has(verb)) write ??= { verb, table };
        if (aliases?.has(table.toLowerCase())) continue;
        summary.table = outer.length === 0 ? table : (summary.table ?? table);
        if (outer.length === 0) break;
        continue;
      }
      if (verb === 'WITH') (aliases ??= new Set()).add(this.name()?.toLowerCase());
      else if (token === ',') this.lexer.skipColumns();
      if (token === '(') outer.push(verb);
      if (token === '(' || token === ')') verb = token === '(' ? '' : (outer.pop() ?? '');
      this.advance();
    }
    if (summary.verb === 'SELECT') Object.assign(summary, write);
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
