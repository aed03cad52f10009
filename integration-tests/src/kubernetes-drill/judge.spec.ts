import { type Change, coordinatorsBeforeGateways, faultsOf } from './judge.js';
import type { Seen } from './witness.js';

const opened = { change: 'opened', key: 'service/hello', title: 'hello-1 has crashed' };
const before: Seen = { requests: 10, failed: 1, failures: ['earlier'], notifications: [opened], answers: {} };
const after: Seen = { ...before, requests: 20 };
const change = (nodeId: string, to: string): Change => ({ nodeId, service: nodeId.replace(/-.*/, ''), to });

test('what happened before a drill is no fault of it, and neither is a suspicion or a closing', () => {
  const notifications = [opened, { ...opened, change: 'closed' }];
  expect(faultsOf({ before, after: { ...after, notifications }, changes: [change('hello-1', 'SUSPECT')] }, {})).toEqual(
    [],
  );
});

test('a failed request is a fault, and so is a drill without load', () => {
  const failing = { ...after, failed: 2, failures: ['earlier', 'status 503'] };
  expect(faultsOf({ before, after: failing, changes: [] }, {})).toEqual(['1 requests failed: status 503']);
  expect(faultsOf({ before, after: before, changes: [] }, {})).toEqual([expect.stringContaining('no requests')]);
});

test('a verdict and a message are false unless the drill caused them', () => {
  const observed = {
    before,
    after: { ...after, notifications: [opened, opened] },
    changes: [change('hello-1', 'DOWN')],
  };
  expect(faultsOf(observed, { crashed: ['hello-2'], problems: ['cluster/majority'] })).toEqual([
    'false verdict: hello-1 was declared DOWN',
    'false alarm: hello-1 has crashed (service/hello)',
  ]);
  expect(faultsOf(observed, { crashed: ['hello-1'], problems: ['service/hello'] })).toEqual([]);
});

test('only coordinators that stopped before the first new gateway count as upgraded first', () => {
  const early = [change('coordinator-2', 'LEAVING'), change('coordinator-2', 'LEFT')];
  const changes = [...early, change('gateway-a', 'JOINING'), change('coordinator-1', 'LEFT')];
  expect(coordinatorsBeforeGateways(changes)).toEqual(['coordinator-2']);
  expect(coordinatorsBeforeGateways(early)).toEqual([]);
});

test.each([
  [[opened, { ...opened, change: 'closed' }], []],
  [[], ['0 messages were sent instead of one']],
  [[opened, { ...opened, change: 'worse' }], ['2 messages were sent instead of one']],
  [[{ ...opened, title: 'hello is slow' }], ["the message does not say 'crashed'"]],
])('a fault of the shop needs exactly one message, with the right words (%#)', (sent, faults) => {
  const observed = { before, after: { ...after, failed: 9, notifications: [opened, ...sent] }, changes: [] };
  expect(faultsOf(observed, { failsRequests: true, problems: [opened.key], message: ['crashed'] })).toEqual(faults);
});
