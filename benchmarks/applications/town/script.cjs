// A cron job or migration: one query, and the process ends.
const { Pool } = require('pg');

const pool = new Pool({ connectionString: process.env.DATABASE_URL });
void pool.query('SELECT pg_sleep(4)').then(() => pool.end());
