/**
 * Decides where log records are stored. Blocks behind a view replace the table of format 1, unless users have built
 * something on that table which a view cannot have. The table then stays in use, and the next opening decides again.
 */
import { faultOf, reasonOf, sqlState } from '../error-facts.js';
import { noteKeptTable, type Query } from '../format.js';
import { lockBriefly } from './lock.js';
import { VIEW_STATEMENTS } from './log-view.js';
import { obstaclesOn } from './obstacles.js';

export type Layout = { readonly kind: 'blocks' } | { readonly kind: 'table'; readonly obstacles: readonly string[] };
export const BLOCKS: Layout = { kind: 'blocks' };

const HAS_VIEW = `SELECT FROM pg_class view JOIN pg_class former USING (relnamespace)
  WHERE view.oid = 'log_record'::regclass AND former.relname = 'log_unconverted'`;

export const hasView = async (query: Query): Promise<boolean> => (await query(HAS_VIEW)).length > 0;

/** Needs the transaction and the lock of the migrations. `isNew`: that transaction has created the table. */
export async function settleLayout(query: Query, isNew: boolean): Promise<Layout> {
  if (await hasView(query)) return BLOCKS;
  if (isNew) {
    for (const statement of VIEW_STATEMENTS) await query(statement);
    return BLOCKS;
  }
  let obstacles = await obstaclesOn(query, 'log_record');
  if (obstacles.length === 0) obstacles = await replaceTable(query);
  await noteKeptTable(query, obstacles.length > 0);
  return obstacles.length > 0 ? { kind: 'table', obstacles } : BLOCKS;
}

/** Changes nothing if it returns obstacles: a user's view that needs a real table, or objects created meanwhile. */
async function replaceTable(query: Query): Promise<string[]> {
  await query('SAVEPOINT layout');
  await query(lockBriefly('log_record'));
  let obstacles: string[];
  try {
    for (const statement of VIEW_STATEMENTS) await query(statement);
    obstacles = await obstaclesOn(query, 'log_unconverted');
  } catch (error) {
    // 0A: not supported. 2B: others depend on it. 42: not allowed, or invalid.
    if (faultOf(error) !== 'refused' || !/^(0A|2B|42)/.test(sqlState(error) ?? '')) throw error;
    obstacles = [`a view or grant that cannot be moved (${reasonOf(error)})`];
  }
  if (obstacles.length > 0) await query('ROLLBACK TO SAVEPOINT layout');
  return obstacles;
}
