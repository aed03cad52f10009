/**
 * A service of a small shop, for the preload. With ORDERS_URL it calls that service, else the database at DATABASE_URL.
 * `GET /flaky` always fails a few requests, and `GET /home` always works. SIGUSR2 breaks or mends `GET /orders`.
 */
import express from 'express';
import pg from 'pg';

const { PORT, ORDERS_URL, DATABASE_URL } = process.env;
const pool = ORDERS_URL ? null : new pg.Pool({ connectionString: DATABASE_URL }).on('error', () => {});
let isBroken = false;
let flakyCount = 0;
process.on('SIGUSR2', () => (isBroken = !isBroken));

express()
  .get('/home', (_, response) => response.end())
  .get('/flaky', (_, response) => response.sendStatus(++flakyCount % 25 === 0 ? 500 : 200))
  .get('/orders', async (_, response) => {
    if (isBroken) throw new TypeError('no price');
    if (pool === null)
      return response.sendStatus((await fetch(`${ORDERS_URL}/orders`, { method: 'HEAD' })).ok ? 200 : 500);
    await pool.query('SELECT datname FROM pg_database');
    return response.end();
  })
  .listen(Number(PORT), '127.0.0.1');
