/** `muster why SERVICE` in a wide incident, while the coordinator has no time to answer. */
import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';

const visit = new Visit();
const KEY = 'dependency/db:5432';
const NAMES = Array.from({ length: 100 }, (_, at) => `service-${at}`);
const PROBLEM = {
  key: KEY,
  kind: 'dependency',
  severity: 'critical',
  title: 'PostgreSQL at db:5432 refuses connections',
  reason: 'Queries fail.',
  advice: 'Start it.',
  nodeIds: [],
  openedAtUnixMs: 1,
  affected: NAMES.map((name) => ({ key: `service/${name}`, name, through: KEY, effect: 'its requests fail' })),
};

const serveGateway = (): Promise<string> =>
  visit.serve(({ path }) => {
    if (path === '/cluster/status') return [200, { hasQuorum: true, totalNodes: 0, healthyNodes: 0, membership: {} }];
    if (path === '/cluster/problems') return [200, { problems: [PROBLEM], closed: [], mutes: [] }];
    return [503, { statusCode: 503, code: 'NO_COORDINATOR', message: 'no coordinator answers' }];
  });

test('a service is explained by what the gateway knows, and most other affected services are only counted', async () => {
  const url = await serveGateway();
  const { code, out } = await visit.muster(['why', 'service-77', '--url', url]);
  expect(code).toBe(EXIT.ok);
  expect(out).toContain(PROBLEM.title);
  expect(out).toContain('─ service-77');
  expect(out).toContain(`and 91 more, which \`muster problems --url ${url}\` lists`);
  expect(out.split('\n').length).toBeLessThan(25);
});

test('any other name gets the reason why nobody could answer', async () => {
  expect(await visit.muster(['why', 'node-1', '--url', await serveGateway()])).toMatchObject({
    code: EXIT.failed,
    err: expect.stringContaining('no coordinator answers'),
  });
});
