import type { ServiceStatus, Topology } from '@muster/contracts';
import { graphOf } from './graph.js';

const WELL = { state: 'serving', reason: '', servingCount: 2, expectedCount: 2, faultyCount: 0 } as const;
const SERVICES = ['billing', 'orders', 'producer'].map((name): ServiceStatus => ({ ...WELL, name, faultyNodeIds: [] }));
const read = { service: 'billing', kafka: 'main', lagRecords: 0, topics: ['payments'] };
const TOPOLOGY: Topology = {
  servedBy: 'gateway-1',
  routes: ['orders', 'billing', 'producer', 'consumer'].map((service) => ({
    service,
    prefix: '/',
    methods: null,
    allow: 'anyone',
  })),
  calls: [
    { from: null, to: 'orders', evidence: [], requestCount: 3 },
    { from: 'orders', to: 'ledger', evidence: ['tag'], requestCount: 0 },
  ],
  reads: [
    { ...read, group: 'one', state: 'stuck' },
    { ...read, group: 'two', state: 'idle' },
  ],
  readsProblem: '',
};

test('lines tell requests from mere routes, a topic shows its worst group, and a missing callee is named', () => {
  const { boxes, lines } = graphOf(TOPOLOGY, SERVICES, ['producer']);
  expect(lines.map(({ from, to, kind }) => `${boxes.get(from)?.name} ${kind} ${boxes.get(to)?.name}`)).toEqual([
    'Gateway possible billing',
    'Gateway call orders',
    'billing read payments',
    'orders possible ledger',
  ]);
  expect([...boxes.values()].map(({ note }) => note)).toEqual(expect.arrayContaining(['stuck', 'no members']));
});

test('the order of the services, which follows their states, moves no line', () => {
  expect(graphOf(TOPOLOGY, SERVICES.toReversed(), []).lines).toEqual(graphOf(TOPOLOGY, SERVICES, []).lines);
});

test('a dependency has a box with its state, and a line from each caller', () => {
  const callers = [
    { service: 'orders', memberCount: 1, count: 1, failed: 1, overdue: 0, meanMs: 1, poolWaitMs: 0, error: '' },
  ];
  const redis = { key: 'dependency/a:1', name: 'Redis at a:1', state: 'failing' as const, reason: '', callers };
  const { boxes, lines } = graphOf(
    { ...TOPOLOGY, observed: { dependencies: [redis], services: [], omittedCount: 0 } },
    SERVICES,
    [],
  );
  expect(boxes.get(redis.name)).toMatchObject({ name: 'a:1', shape: 'down', note: 'Redis, failing' });
  expect(lines).toContainEqual({ from: 'orders', to: redis.name, kind: 'failing' });
});

test.each([
  [1, 0, 'call'],
  [48, 0, 'failing'],
  [0, 20, 'failing'],
])('with %i of 50 calls failed and %i overdue, the line is of the kind %s', (failed, overdue, kind) => {
  const callers = [
    { service: 'orders', memberCount: 1, count: 50, failed, overdue, meanMs: 1, poolWaitMs: 0, error: '' },
  ];
  const services = [{ key: 'service/billing', name: 'billing', state: 'working' as const, reason: '', callers }];
  const { lines } = graphOf({ ...TOPOLOGY, observed: { services, dependencies: [], omittedCount: 0 } }, SERVICES, []);
  expect(lines).toContainEqual({ from: 'orders', to: 'billing', kind });
});

test('the names of one dependency share a box, and the address of a service leads to that service', () => {
  const callers = [
    { service: 'orders', memberCount: 1, count: 1, failed: 0, overdue: 0, meanMs: 1, poolWaitMs: 0, error: '' },
  ];
  const dependencies = Object.entries({
    'a:1': 'dependency/b:1',
    'b:1': 'dependency/a:1',
    'c:1': 'service/billing',
  }).map(([place, alias]) => ({
    key: `dependency/${place}`,
    name: `Server at ${place}`,
    state: 'working' as const,
    reason: '',
    callers,
    aliases: [alias],
  }));
  const { lines } = graphOf(
    { ...TOPOLOGY, calls: [], observed: { dependencies, services: [], omittedCount: 0 } },
    SERVICES,
    [],
  );
  expect(lines.filter(({ from }) => from === 'orders').map(({ to }) => to)).toEqual(['Server at a:1', 'billing']);
});
