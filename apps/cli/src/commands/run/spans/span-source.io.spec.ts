import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Span } from '@muster/contracts';
import { SpanSource } from './span-source.js';

let cwd: string;
beforeAll(() => {
  cwd = mkdtempSync(join(tmpdir(), 'muster-spans-'));
  // The second text lies across the border of two chunks of the search.
  writeFileSync(join(cwd, 'shop'), `GET /prices${'\0'.repeat((1 << 18) - 20)}no exchange rate for %s`);
});
afterAll(() => rmSync(cwd, { recursive: true }));

const failedRequest = (path: string, statusMessage: string): Span => ({
  resource: new Map([['telemetry.sdk.language', 'go']]),
  scope: 'go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp',
  traceId: 'a',
  id: 'b',
  parentId: '',
  traceState: '',
  name: `GET ${path}`,
  kind: 'server',
  startUnixMs: 1,
  endUnixMs: 2,
  attributes: new Map(Object.entries({ 'http.method': 'GET', 'url.path': path, 'http.status_code': 500 })),
  events: [],
  hasError: true,
  statusMessage,
});

function start(env: Record<string, string> = {}) {
  const said: string[] = [];
  const source = new SpanSource({
    program: { command: ['./shop'], cwd, env },
    agent: {},
    say: (line) => said.push(line),
    now: () => ({ ms: 0, unixMs: 2 }),
  });
  return { source, said };
}

test.each([
  ['/prices', 'no exchange rate for walnut', 'GET /prices', 'Error: no exchange rate for …'],
  ['/walnut', 'walnut likes saffron', 'GET /*', undefined],
])(
  'of the path %s and the error "%s", only what the compiled program holds is reported',
  (path, text, route, error) => {
    const { source } = start();
    source.take([failedRequest(path, text)]);
    const [report] = source.takeFacts().results?.routes ?? [];
    expect([report?.route, report?.failures.error]).toEqual([route, error]);
  },
);

test.each([
  [{}, false],
  [{ OTEL_TRACES_SAMPLER: 'parentbased_always_on' }, false],
  [{ OTEL_TRACES_SAMPLER: 'traceidratio', OTEL_TRACES_SAMPLER_ARG: '1.0' }, false],
  [{ OTEL_TRACES_SAMPLER: 'ParentBased_TraceIdRatio', OTEL_TRACES_SAMPLER_ARG: '0.1' }, true],
])('with the settings %j, it is %s that the spans count as sampled, which is said once', (env, isSampled) => {
  const { source, said } = start(env);
  for (const _ of [1, 2]) source.take([failedRequest('/prices', '')]);
  expect(said.map((line) => line.includes('sampled'))).toEqual(isSampled ? [true] : []);
  expect(source.takeFacts().observes.includes('full-counts')).toBe(!isSampled);
});

test.each([
  [{}, { parentId: 'c' }, true],
  [{}, { parentId: 'c', isParentLocal: true }, false],
  [{ OTEL_TRACES_SAMPLER: 'always_on' }, { parentId: 'c' }, false],
] as const)(
  'with the settings %j and the span %j, it is %s that callers may thin the counts',
  (env, span, isThinned) => {
    const { source, said } = start(env);
    source.take([{ ...failedRequest('/prices', ''), ...span }]);
    const { observes, uncounted } = source.takeFacts();
    expect(uncounted).toEqual(isThinned ? [{ kind: 'sampled', name: 'its callers' }] : []);
    expect([said.length, observes.includes('full-counts')]).toEqual([Number(isThinned), !isThinned]);
  },
);

test('spans of work that is not counted are named, in the heartbeat and once in a line', () => {
  const { source, said } = start();
  const unknown = { ...failedRequest('/prices', ''), scope: 'thrift', attributes: new Map() };
  source.take([unknown, { ...unknown, id: 'c' }]);
  expect(source.takeFacts().uncounted).toEqual([{ kind: 'spans', name: 'thrift' }]);
  expect(said).toEqual([expect.stringMatching(/^cannot see the work in the spans of thrift: /)]);
});

test('a version in the settings of the program is its tag from the start', () => {
  const { source } = start({ OTEL_RESOURCE_ATTRIBUTES: 'team=a, service.version=2.1.0' });
  expect(source.agentOptions.tags).toEqual({ version: '2.1.0' });
});
