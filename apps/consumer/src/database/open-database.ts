/**
 * An open database. Each piece of work gets its own connection. A connection that times out is destroyed, because in
 * the pool it would block its next user.
 */
import { type DataSource, type EntityManager, type QueryRunner, TypeORMError } from 'typeorm';
import { reasonOf, sqlState } from './error-facts.js';

export type Work<T> = (manager: EntityManager) => Promise<T>;

/** Changes nothing, but fails on a read-only server. */
export const MAY_WRITE = 'UPDATE bus_position SET updated_at = updated_at WHERE false';

/** No connection could be obtained, or it did not answer in time. */
class Unreachable extends Error {}

/** Work may fail for other reasons than the database. */
export const isOfDatabase = (error: unknown): boolean => error instanceof TypeORMError || error instanceof Unreachable;

/** A connection from the pool. */
interface Connection {
  end(): Promise<void>;
}

export interface OpenFacts {
  /**
   * Begins a transaction with the settings that a session would have; null where sessions keep them. Behind a pooler
   * each transaction may be on another session.
   */
  readonly begin: string | null;
  /** The engine runs in this process and blocks it while working, so timeouts do not apply. */
  readonly isEmbedded: boolean;
}

export class OpenDatabase {
  constructor(
    readonly dataSource: DataSource,
    private readonly facts: OpenFacts,
  ) {}

  get isPooled(): boolean {
    return this.facts.begin !== null;
  }

  async run<T>(work: Work<T>, withinMs: number): Promise<T> {
    const runner = this.dataSource.createQueryRunner();
    const connection = await connectionOf(runner);
    const limit = this.facts.isEmbedded ? null : new Limit(withinMs, () => end(connection));
    try {
      return await this.inTransaction(runner, connection, work);
    } catch (error) {
      throw limit?.isOver === true ? new Unreachable(`no answer within ${withinMs} ms`, { cause: error }) : error;
    } finally {
      limit?.clear();
      await runner.release();
    }
  }

  close(): Promise<void> {
    return this.dataSource.destroy();
  }

  private async inTransaction<T>(runner: QueryRunner, connection: Connection, work: Work<T>): Promise<T> {
    const { begin } = this.facts;
    if (begin === null) return work(runner.manager);
    try {
      await runner.query(begin);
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
