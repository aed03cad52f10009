/** Runs statements under EXPLAIN, and counts the rows that they read. */
import type { EntityManager } from 'typeorm';
import { BY_INDEX } from '../src/blocks/planner.js';
import type { Database } from '../src/database/database.js';
import { newestMatches } from '../src/query/log-search.js';
import type { Search } from '../src/query/log-statements.js';

export interface Plan {
  readonly 'Node Type': string;
  readonly 'Relation Name'?: string;
  readonly 'Actual Rows': number;
  readonly 'Actual Loops': number;
  readonly 'Rows Removed by Filter'?: number;
  readonly 'Shared Hit Blocks': number;
  readonly 'Shared Read Blocks': number;
  readonly Plans?: readonly Plan[];
}
const nodesOf = (plan: Plan): Plan[] => [plan, ...(plan.Plans ?? []).flatMap(nodesOf)];

export const rowsRead = (nodes: readonly Plan[], table: RegExp): number =>
  nodes
    .filter((node) => table.test(node['Relation Name'] ?? ''))
    .reduce(
      (sum, node) => sum + node['Actual Loops'] * (node['Actual Rows'] + (node['Rows Removed by Filter'] ?? 0)),
      0,
    );

/** All nodes of the plan. */
export async function planOf(manager: EntityManager, sql: string, parameters: unknown[]): Promise<Plan[]> {
  const [row]: [{ 'QUERY PLAN': [{ Plan: Plan }] }] = await manager.query(
    `EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${sql}`,
    parameters,
  );
  return nodesOf(row['QUERY PLAN'][0].Plan);
}

/** Reads a page, and explains each statement of the search. */
export function explained(database: Database, search: Search, limit = 5): Promise<{ found: number; nodes: Plan[] }> {
  return database.use(
    async (manager) => {
      const nodes: Plan[] = [];
      await manager.query(BY_INDEX);
      const page = await newestMatches(
        async ([sql, parameters]) => {
          nodes.push(...(await planOf(manager, sql, parameters)));
          return manager.query(sql, parameters);
        },
        search,
        limit,
      );
      return { found: page.length, nodes };
    },
    { transaction: 'snapshot' },
  );
}
