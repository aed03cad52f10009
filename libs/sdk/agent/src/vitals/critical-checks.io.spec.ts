import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Totals } from '@muster/counting';
import { until } from '@muster/testing';
import { CheckDamping } from './check-damping.js';
import { outcomeOf, outcomeOfError, readVerbatim } from './check-outcome.js';
import { Checks } from './checks.js';
import { Requests } from '../requests/requests.js';

test('a critical check recovers although its earlier run never returns', async () => {
  const checks = new Checks();
  const changes: boolean[] = [];
  checks.onCriticalChange = ({ ok }) => void changes.push(ok);
  let runs = 0;
  const run = () => (++runs === 1 ? Promise.withResolvers<boolean>().promise : true);
  checks.register('db', run, 1000, { critical: true, intervalMs: 20 });
  checks.runAll();
  await until('out and back', () => changes.length === 2);
  checks.close();
  expect(changes).toEqual([false, true]);
  expect(checks.results()).toEqual([{ name: 'db', ok: true, critical: true }]);
});

test('one quick failure of a critical check is not reported, and a flapping check stays reported as failing', () => {
  const damping = new CheckDamping();
  expect([damping.passed(0), damping.failed(1000, false), damping.failed(1200, false)]).toEqual([true, false, true]);
  expect([damping.passed(2000), damping.failed(3000, false)]).toEqual([true, true]);
  expect([damping.passed(4000), damping.passed(5000)]).toEqual([false, true]);
});

test("a failed Terminus result is reported with the indicator's name and message", () => {
  const down = { cache: { status: 'up' }, database: { status: 'down', message: 'refused' } };
  const expected = { ok: false, detail: 'database is down: refused' };
  expect(outcomeOf(down, readVerbatim)).toEqual(expected);
  expect(outcomeOfError({ causes: down })).toEqual(expected);
  expect(outcomeOfError({ response: { details: down } })).toEqual(expected);
});

test('a 5xx counts as a failure and a 4xx does not, health probes are not counted, and reported operations replace requests', async () => {
  const operations = new Totals();
  const server = createServer((request, response) => response.writeHead(Number(request.url?.slice(-3))).end());
  const requests = new Requests(operations, true, () => 0);
  requests.count(server);
  requests.count(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const get = (path: string) => fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
  for (const path of ['/200', '/404', '/500', '/500', '/api/health?503']) await get(path);
  expect(operations.takeErrorRate()).toBe(0.5);
  expect(operations.totals()).toEqual({ count: 4, failed: 2, status: 500 });
  operations.add(false);
  await get('/500');
  operations.takeErrorRate();
  expect(operations.totals()).toEqual({ count: 5, failed: 3 });
  server.close();
});
