/**
 * An open database. Each piece of work gets its own connection. A connection that times out is destroyed, because in
 * the pool it would block its next user.
 */
import { type DataSource, type EntityManager, type QueryRunner, TypeORMError } from 'typeorm';
import { reasonOf, sqlState } from './error-facts.js';
import type { Layout } from './layout/layout.js';

export type Work<T> = (manager: EntityManager) => Promise<T>;

/**
 * - `write`: all statements commit together.
 * - `snapshot`: all statements read the same state.
 * - `none`: no transaction even behind a pooler, where the session then lacks our settings.
 */
export type Transaction = 'write' | 'snapshot' | 'none';
const BEGIN = {
  write: 'BEGIN ISOLATION LEVEL READ COMMITTED',
  snapshot: 'BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY',
};

/** Begins a constant statement that runs all the time, and whose best plan does not depend on its parameters. */
export const FREQUENT = '/* frequent */';

/** Changes nothing, but fails on a read-only server. */
export const MAY_WRITE = 'UPDATE bus_position SET updated_at = updated_at WHERE false';

/** No connection could be obtained, or it did not answer in time. */
class Unreachable extends Error {}
class QueryTimeoutError extends Unreachable {
  override readonly name = 'QueryTimeoutError';
}

/** Work may fail for other reasons than the database. */
export const isOfDatabase = (error: unknown): boolean => error instanceof TypeORMError || error instanceof Unreachable;

/** A connection from the pool. */
interface Connection {
  end(): Promise<void>;
}

export interface OpenFacts {
  /** Behind a pooler each transaction may be on another session, so all work runs in a transaction. */
  readonly isPooled: boolean;
  /** SQL that applies our settings to a transaction. */
  readonly localSettings: string;
  /** Throws if new records would endanger the database. */
  readonly checkRoom?: () => void;
  /** The engine runs in this process and blocks it while working, so timeouts do not apply. */
  readonly isEmbedded: boolean;
  readonly layout: Layout;
}

export class OpenDatabase {
  constructor(
    readonly dataSource: DataSource,
    private readonly facts: OpenFacts,
  ) {}

  get isPooled(): boolean {
    return this.facts.isPooled;
  }

  get layout(): Layout {
    return this.facts.layout;
  }

  checkRoom(): void {
    this.facts.checkRoom?.();
  }

  async run<T>(work: Work<T>, withinMs: number, transaction?: Transaction): Promise<T> {
    const runner = this.dataSource.createQueryRunner();
    const connection = await connectionOf(runner);
    const limit = this.facts.isEmbedded ? null : new Limit(withinMs, () => end(connection));
    try {
      const kind = transaction ?? (this.isPooled ? 'write' : 'none');
      return await (kind === 'none' ? work(runner.manager) : this.inTransaction(runner, connection, BEGIN[kind], work));
    } catch (error) {
      throw limit?.isOver === true ? new QueryTimeoutError(`no answer within ${withinMs} ms`, { cause: error }) : error;
    } finally {
      limit?.clear();
      await runner.release();
    }
  }

  close(): Promise<void> {
    return this.dataSource.destroy();
  }

  private async inTransaction<T>(
    runner: QueryRunner,
    connection: Connection,
    begin: string,
    work: Work<T>,
  ): Promise<T> {
    try {
      await runner.query(`${begin}; ${this.facts.localSettings}`);
      const result = await work(runner.manager);
      await runner.query('COMMIT');
      return result;
    } catch (error) {
      // If the rollback fails, close the connection: it must not return to the pool inside a transaction.
      await runner.query('ROLLBACK').catch(() => end(connection));
      throw error;
    }
  }
}

/** A timeout in two halves, so that an answer that arrived during a stall of this process is read first. */
class Limit {
  isOver = false;
  private timer: NodeJS.Timeout;

  constructor(ms: number, onOver: () => void) {
    this.timer = setTimeout(() => {
      this.timer = setTimeout(() => {
        this.isOver = true;
        onOver();
      }, ms / 2);
    }, ms / 2);
  }

  clear(): void {
    clearTimeout(this.timer);
  }
}

async function connectionOf(runner: QueryRunner): Promise<Connection> {
  try {
    return (await runner.connect()) as Connection;
  } catch (error) {
    const code = sqlState(error);
    throw Object.assign(new Unreachable(reasonOf(error), { cause: error }), code === null ? {} : { code });
  }
}

/** Closes the connection and removes it from the pool. A running statement fails at once. */
function end(connection: Connection): void {
  connection.end().catch(() => undefined);
}
