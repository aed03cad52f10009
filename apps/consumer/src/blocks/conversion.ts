/** Moves the records of format 1 into blocks, one transaction at a time, so that it can be interrupted anywhere. */
import type { Database } from '../database/database.js';
import { obstaclesOn } from '../database/layout/obstacles.js';
import { queryRows } from '../database/query-rows.js';
import { pack, UNCONVERTED } from './pack.js';
import { roundBytesOf } from './packer.js';
import { EARLIER_TRANSACTIONS, ifEmpty } from './partitions.js';

/** Consumers of format 1 have no index for blocks. Their table is left alone until they have been quiet this long. */
export const QUIET_MINUTES = 10;

const IS_DUE = `
  SELECT FROM log_view_written_unix_seconds
  WHERE pg_relation_size('log_unconverted') > 0 AND last_value < extract(epoch FROM now()) - ${QUIET_MINUTES * 60}`;

/** A search that began before the last round still expects its rows here, and TRUNCATE would hide them from it. */
const FREE_SPACE = `IF NOT EXISTS (${EARLIER_TRANSACTIONS}) THEN TRUNCATE log_unconverted; END IF`;

export class Conversion {
  private from: Date | undefined;

  constructor(
    private readonly database: Database,
    private readonly roundBytes = roundBytesOf(database),
  ) {}

  /** Converts one round. Returns false when there is nothing to do for now, or users have built on the table. */
  async step(): Promise<boolean> {
    const { database, from } = this;
    if ((await database.use((manager) => queryRows(manager, IS_DUE, []))).length === 0) return false;
    const round = { table: UNCONVERTED, bytesMin: 1, bytesMax: this.roundBytes, from };
    const packed = await database.use(
      async (manager) => {
        // Nobody can add a trigger or a foreign key between the check and the round.
        await manager.query('LOCK TABLE log_unconverted IN ROW EXCLUSIVE MODE');
        const obstacles = await obstaclesOn((sql, parameters) => manager.query(sql, parameters), 'log_unconverted');
        return obstacles.length > 0 ? 'obstructed' : pack(manager, round);
      },
      { transaction: 'write' },
    );
    if (packed === 'obstructed') return false;
    this.from = packed?.until;
    if (packed !== null) return true;
    const { name } = UNCONVERTED;
    await ifEmpty(database, { table: name, lock: name, run: FREE_SPACE });
    return false;
  }
}
