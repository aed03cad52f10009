/**
 * Gives the view `log_record` the column grants that an earlier upgrade left on the old table. Not under row-level
 * security: the roles would gain the rows that their policies hid.
 */
import type { MigrationInterface, QueryRunner } from 'typeorm';
import { columnGrantsOf } from '../layout/log-view.js';

const FORMER = `(SELECT former.oid FROM pg_class view JOIN pg_class former USING (relnamespace)
  WHERE view.oid = 'log_record'::regclass AND former.relname = 'log_unconverted' AND NOT former.relrowsecurity)`;

export class ColumnGrants1767000000000 implements MigrationInterface {
  readonly name = 'ColumnGrants1767000000000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`DO $$
      DECLARE statement text;
      BEGIN
        FOR statement IN ${columnGrantsOf(FORMER)} LOOP EXECUTE statement; END LOOP;
      END $$`);
  }

  down(): Promise<void> {
    return Promise.resolve();
  }
}
