// An ordinary service on Express and PostgreSQL. It knows nothing of Muster.
import express from 'express';
import pg from 'pg';

const { PORT = '9400', DATABASE_URL = 'postgres://postgres@127.0.0.1:9432/postgres' } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL });
pool.on('error', (error) => console.error(error.message));

const app = express();
app.get('/notes/:id', (request, response) =>
  pool
    .query("SELECT $1::text AS id, 'Buy milk' AS text", [request.params.id])
    .then(({ rows }) => response.json(rows[0])),
);
app.use((error, _request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(Number(PORT), '127.0.0.1');
