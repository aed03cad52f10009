/** The corpus switches bugs on while the program runs, or releases a version that has one. */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { database } from './database.js';

const { env } = process;
export const bug = async () => env.BUG ?? readFile(env.BUG_FILE, 'utf8');

/** Every page awaits this. */
export async function slowDown() {
  const name = await bug();
  if (name === 'timer-added') await sleep(800);
  if (name === 'more-queries')
    for (let id = 0; id < 100; id++) await database.query('SELECT title FROM products WHERE id = $1', [id]);
  if (name === 'pool-held') globalThis.reports ??= Array.from({ length: database.options.max }, report);
}

/** A background task that idles in its transactions. */
async function report() {
  while ((await bug()) === 'pool-held') {
    const client = await database.connect();
    await client.query('BEGIN');
    await sleep(2300 - (Date.now() % 2300));
    await client.query('COMMIT');
    client.release();
  }
}
