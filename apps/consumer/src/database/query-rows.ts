import type { EntityManager } from 'typeorm';

export async function queryRows<Row>(manager: EntityManager, sql: string, parameters: unknown[]): Promise<Row[]> {
  const rows: Row[] = await manager.query(sql, parameters);
  return rows;
}
