/** A private database on a shared PostgreSQL server. */
import { randomUUID } from 'node:crypto';
import pg from 'pg';

export interface OwnDatabase {
  readonly url: string;
  /** Also closes remaining connections. */
  drop(): Promise<void>;
}

/** Creates an empty database. The user of `serverUrl` needs that right. */
export async function ownDatabase(serverUrl: string): Promise<OwnDatabase> {
  const name = `muster_test_${randomUUID().replaceAll('-', '')}`;
  await command(serverUrl, `CREATE DATABASE ${name}`);
  const url = new URL(serverUrl);
  url.pathname = `/${name}`;
  return { url: url.href, drop: () => command(serverUrl, `DROP DATABASE ${name} WITH (FORCE)`) };
}

async function command(serverUrl: string, sql: string): Promise<void> {
  const client = new pg.Client({ connectionString: serverUrl });
  await client.connect();
  try {
    await client.query(sql);
  } finally {
    await client.end();
  }
}
