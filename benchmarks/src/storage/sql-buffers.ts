/** The buffers that the SQL of users reads: through the documented functions, or `log_record` where a release has none. */
import type { LogRecord } from '@muster/contracts';
import type { OwnPostgres } from '@muster/test-servers';
import { type BenchResult, spread } from '../report.js';

interface Question {
  readonly onTable: string;
  readonly byFunction: string;
}

const SAMPLES = 20;

function ofService(service: string, since: string, until: string, limit: string): Question {
  return {
    onTable: `log_record WHERE service = '${service}' AND time >= ${since} AND time < ${until} ORDER BY time DESC LIMIT ${limit}`,
    byFunction: `log_records('${service}', ${since}, ${until}, ${limit})`,
  };
}

const at = (unixMs: number): string => `'${new Date(unixMs).toISOString()}'`;
const [EVER, NEVER] = [`'-infinity'`, `'infinity'`];

/** Each is asked about records from all over the database. */
const QUESTIONS: Readonly<Record<string, (record: LogRecord) => Question>> = {
  'newest 20 of a service': ({ service }) => ofService(service, EVER, NEVER, '20'),
  '20 of a service before a time': ({ service, timeUnixMs }) => ofService(service, EVER, at(timeUnixMs), '20'),
  'ten seconds of a service': ({ service, timeUnixMs }) =>
    ofService(service, at(timeUnixMs), at(timeUnixMs + 10_000), 'NULL'),
  'one id': ({ id }) => ({ onTable: `log_record WHERE id = '${id}'`, byFunction: `log_record_by_id('${id}')` }),
};

/** Each statement runs once before it is counted, because the first call of a session also reads the catalogue. */
const COUNTER = `CREATE FUNCTION bench_buffers(statement text) RETURNS int LANGUAGE plpgsql AS $$
  DECLARE plan json;
  BEGIN
    FOR run IN 1..2 LOOP EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || statement INTO plan; END LOOP;
    RETURN (plan #>> '{0,Plan,Shared Hit Blocks}')::int + (plan #>> '{0,Plan,Shared Read Blocks}')::int;
  END $$`;

export async function sqlBuffers(
  postgres: OwnPostgres,
  name: string,
  records: number,
  recordAt: (n: number) => LogRecord,
): Promise<BenchResult[]> {
  await postgres.ask(`${COUNTER}; ANALYZE`);
  const hasFunctions = (await postgres.ask(`SELECT WHERE to_regproc('log_records') IS NOT NULL`)).length > 0;
  const isView = (await postgres.ask(`SELECT FROM pg_views WHERE viewname = 'log_record'`)).length > 0;
  // A view without the functions reads all blocks, whatever it is asked.
  const samples = isView && !hasFunctions ? 1 : SAMPLES;
  const results: BenchResult[] = [];
  for (const [metric, questionOf] of Object.entries(QUESTIONS)) {
    const counts: number[] = [];
    for (let sample = 0; sample < samples; sample++) {
      const { onTable, byFunction } = questionOf(recordAt(Math.floor(((sample + 0.5) * records) / samples)));
      const statement = `SELECT * FROM ${hasFunctions ? byFunction : onTable}`;
      const [row] = await postgres.ask<{ count: number }>(`SELECT bench_buffers($$${statement}$$) AS count`);
      counts.push(Number(row?.count));
    }
    results.push({ case: name, metric: `SQL: ${metric}`, unit: 'buffers', ...spread(counts) });
  }
  return results;
}
