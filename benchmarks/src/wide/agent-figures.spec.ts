import { MADE_UP } from '../../testing/made-up-measurements.js';
import { listAgentTimings } from './agent-figures.js';
import { rank } from './ranking.js';

const { report } = MADE_UP.agent;

test.each(['Sentry', 'dd-trace'])('the agent is ranked against %s if that is the cheaper peer', (cheaper) => {
  const dearer = cheaper === 'Sentry' ? 'dd-trace' : 'Sentry';
  const results = report.results.map((row) => (row.peer === dearer ? { ...row, p50: 1e6 } : row));
  const rows = rank(listAgentTimings({ ...report, results }));
  expect(rows.map(({ large }) => large.peer?.name)).toEqual(Array(9).fill(cheaper));
  for (const { toPeer } of rows) expect(toPeer).toBeCloseTo(cheaper === 'Sentry' ? 1 / 2 : 1 / 3);
});
