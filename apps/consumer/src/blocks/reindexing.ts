/**
 * Adds the terms of attributes, sources and ids to blocks that an earlier release wrote, newest first. Until then,
 * searches read these blocks whatever they ask for.
 */
import type { Database } from '../database/database.js';
import { queryRows } from '../database/query-rows.js';
import { fieldTermsIn, idTerm } from '../terms/field-terms.js';
import { DISK_BYTES } from './block-writing.js';
import { BY_INDEX } from './planner.js';

/** A block has 25 kB of text, or one larger record. */
const ROUND_BLOCKS = 32;

/** Blocks that another consumer is working on are skipped. */
const TAKE = `
  SELECT b.ctid::text AS place, d.* FROM (
    SELECT ctid, block, week FROM log_block WHERE id_terms IS NULL ORDER BY newest DESC LIMIT ${ROUND_BLOCKS} FOR UPDATE SKIP LOCKED
  ) AS b, LATERAL (
    SELECT to_json(ids) AS ids, to_json(sources) AS sources, array_to_string(attributes, ' ') AS attributes
    FROM log_block_data WHERE (block, week) = (b.block, b.week) OFFSET 0
  ) AS d`;

const ADD = `
  UPDATE log_block b SET terms = b.terms || added.terms, id_terms = added.id_terms,
    bytes = bytes + ${DISK_BYTES.term} * (cardinality(added.terms) + cardinality(added.id_terms))
  FROM json_to_recordset($1) AS added(place tid, terms int[], id_terms int[]) WHERE b.ctid = added.place`;

interface Taken {
  readonly place: string;
  readonly ids: readonly string[];
  readonly sources: readonly string[];
  readonly attributes: string;
}

/** One round, in one transaction. Returns the number of records; 0 when no block is left. */
export function reindex(database: Database): Promise<number> {
  return database.use(
    async (manager) => {
      // A round that a crash undoes is simply done again.
      await manager.query(`${BY_INDEX}; SET LOCAL synchronous_commit = off`);
      const blocks = await queryRows<Taken>(manager, TAKE, []);
      const added = blocks.map(({ place, ids, sources, attributes }) => ({
        place,
        terms: fieldTermsIn(attributes, sources),
        id_terms: ids.map(idTerm),
      }));
      if (added.length > 0) await manager.query(ADD, [JSON.stringify(added)]);
      return blocks.reduce((sum, { ids }) => sum + ids.length, 0);
    },
    { transaction: 'write' },
  );
}
