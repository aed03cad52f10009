import pg from 'pg';

/** Next.js bundles a copy of this module for pages and one for route handlers. */
export const database = (globalThis.database ??= new pg.Pool({ connectionString: process.env.DATABASE_URL }).on(
  'error',
  console.error,
));
