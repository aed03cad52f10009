import { declareObservation } from './declaration.js';

const results = { count: 1, failed: 0 };
const environment = { node: process.versions.node, libraries: '' };

test('an ordinary heartbeat declares nothing, so that it stays compact', () => {
  expect(declareObservation({}, { results })).toBeUndefined();
});

test('a heartbeat with the environment declares Node, work and calls', () => {
  expect(declareObservation({}, { environment })).toEqual({
    runtime: { name: 'node', version: process.versions.node },
    observes: expect.arrayContaining(['work', 'calls', 'unfinished']),
  });
});

test('an agent that counts no calls says so in every heartbeat with results', () => {
  const observes = declareObservation({ countCalls: false }, { results })?.observes;
  expect(observes).toContain('work');
  expect(observes).not.toContain('calls');
});

test('an agent that stands for another program declares the runtime of that program, and no evidence', () => {
  const runtime = { name: 'python' };
  expect(declareObservation({ vitalsOf: 7, runtime }, {})).toEqual({ runtime, observes: [] });
});

test('work that a program does not count is declared within the limits of a heartbeat', () => {
  const uncounted = ['', ...'abcdefghij'.split('')].map((letter) => ({ kind: 'spans', name: letter.repeat(200) }));
  const declared = declareObservation({ vitalsOf: 7 }, {}, { runtime: undefined, observes: ['work'], uncounted });
  expect(declared?.uncounted).toEqual(
    'abcdefgh'.split('').map((letter) => ({ kind: 'spans', name: letter.repeat(100) })),
  );
});
