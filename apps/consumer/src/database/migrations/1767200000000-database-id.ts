/** Gives the database an id, by which consumers tell whether they share it. Earlier releases ignore the table. */
import type { MigrationInterface, QueryRunner } from 'typeorm';

export class DatabaseId1767200000000 implements MigrationInterface {
  readonly name = 'DatabaseId1767200000000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`CREATE TABLE IF NOT EXISTS consumer_database (
      is_only_row boolean PRIMARY KEY DEFAULT true CHECK (is_only_row),
      id uuid NOT NULL DEFAULT gen_random_uuid()
    )`);
    await runner.query('INSERT INTO consumer_database DEFAULT VALUES ON CONFLICT DO NOTHING');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('DROP TABLE consumer_database');
  }
}
