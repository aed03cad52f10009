// A worker without a framework or a port. It checks its settings before it loads any library.
const { env } = process;
if (env.BUG === 'start') throw new Error('EXPORT_BUCKET is not set');

const { readFileSync } = require('node:fs');
const { Pool } = require('pg');

const pool = new Pool({ connectionString: env.DATABASE_URL }).on('error', String);

/** Reads all rows at once, however many there are. */
function exportRows() {
  const count = readFileSync(env.BUG_FILE, 'utf8') === 'worker-out-of-heap' ? 3_000_000 : 10;
  pool
    .query("SELECT generate_series(1, $1::int) AS id, repeat('x', 200) AS text", [count])
    .catch(String)
    .finally(() => setTimeout(exportRows, 1000));
}

setTimeout(exportRows, 5000);
process.stdout.write('is ready\n');
