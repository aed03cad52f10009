/** A service whose route fails with an error that quotes `SECRETS`. It calls itself. */
import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import express from 'express';
import pg from 'pg';

const { DATABASE_URL, SECRETS } = process.env;
const [name, mail, token] = SECRETS.split(' ');
const value = `${token} - ${name}, ${mail}`;
const orm = drizzle({ client: new pg.Pool({ connectionString: DATABASE_URL }) });

const app = express().get('/reset', async () => {
  try {
    await orm.execute(sql`select cast(${value} as integer)`);
  } catch (error) {
    throw new Error(`Could not send /reset/${name} with ${token} to ${mail}: ${error.message}`, { cause: error });
  }
});
app.use((_error, _request, response, _next) => response.sendStatus(500));
const server = app.listen(0, '127.0.0.1', () => {
  const ask = async () => (await fetch(`http://127.0.0.1:${server.address().port}/reset`)).text();
  setInterval(() => void ask(), 100);
});
