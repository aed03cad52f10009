/**
 * Gives each block a summary, from which most counts are answered without opening it.
 *
 * The format stays 2. `summary` is null in the blocks of earlier releases, which are opened as before. No release
 * changes the records of a block, so a summary cannot become wrong.
 */
import type { MigrationInterface, QueryRunner } from 'typeorm';
import { lockBriefly } from '../layout/lock.js';

export class BlockSummaries1767300000000 implements MigrationInterface {
  readonly name = 'BlockSummaries1767300000000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(lockBriefly('log_block'));
    // Without compression, because reading a summary would mostly be decompressing it.
    await runner.query(`ALTER TABLE log_block ADD COLUMN summary jsonb, ALTER summary SET STATISTICS 0,
      ALTER summary SET STORAGE EXTERNAL`);
  }

  down(): Promise<void> {
    return Promise.reject(new Error('earlier releases work with this column: see docs/reference/stored-data.md'));
  }
}
