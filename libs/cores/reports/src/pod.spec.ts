import { type EndedProcess, podFactsOf } from './pod.js';
import { POD_TICK_MS, type PodAnswer, type PodEnd, PodLookups } from './pod-lookups.js';

const time = (second: number): string => new Date(second * 1000).toISOString();
const ENDED: EndedProcess = {
  service: 'shop',
  container: undefined,
  bootUnixMs: 100_400,
  lastBeatUnixMs: 200_300,
  endedByUnixMs: 204_000,
  isReplaced: false,
};
const oom = (from: number, until: number) => ({
  terminated: { reason: 'OOMKilled', exitCode: 137, message: 'hidden', startedAt: time(from), finishedAt: time(until) },
});
const APP = { name: 'app', image: 'shop:2', env: [{ name: 'MUSTER_TOKEN', value: 'hidden' }] };
const podWith = (status: object, containers: object[] = [{ name: 'proxy' }, APP]) => ({
  spec: { nodeName: 'n1', containers },
  status: { startTime: time(10), ...status },
});
const states = (more: object) => ({ containerStatuses: [{ name: 'app', ...more }] });
const read = (pod: unknown, more: Partial<EndedProcess> = {}) => podFactsOf(pod, { ...ENDED, ...more }, Date.parse);

test.each(['state', 'lastState'])('an OOM kill is read from %s, and nothing else of the pod', (key) => {
  expect(read(podWith(states({ [key]: oom(100, 200) })))).toEqual({
    node: 'n1',
    image: 'shop:2',
    exitCode: 137,
    isOomKilled: true,
    isFinal: true,
  });
});

test.each<[string, object, Partial<EndedProcess>]>([
  ['an older run', { lastState: oom(10, 99) }, {}],
  ['an older run in the second of a short life', { lastState: oom(10, 100) }, { lastBeatUnixMs: 100_600 }],
  ['a later run', { state: oom(201, 203) }, {}],
  ['a container that outlived the process', { state: oom(100, 215) }, {}],
  ['a sidecar', { name: 'proxy', state: oom(100, 200) }, {}],
  ['another container than the tag names', { state: oom(100, 200) }, { container: 'proxy' }],
  ['a container that the kubelet has lost', { state: { terminated: { exitCode: 137, finishedAt: null } } }, {}],
])('the termination of %s does not count', (_, state, ended) => {
  expect(read(podWith(states(state)), ended)).toMatchObject({
    exitCode: undefined,
    isOomKilled: false,
    isFinal: false,
  });
});

test('of containers that look alike, only one named like the service counts', () => {
  const pod = podWith(states({ state: oom(100, 200) }), [{ name: 'app' }, { name: 'proxy' }]);
  expect([read(pod)?.exitCode, read(pod, { service: 'app' })?.exitCode]).toEqual([undefined, 137]);
});

const drained = (second: number) => ({
  conditions: [
    { type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI', lastTransitionTime: time(second) },
  ],
});

test.each([
  [
    { reason: 'Evicted', message: 'The node was low on resource: memory. hidden' },
    'its pod was evicted, because its node was low on memory',
  ],
  [
    { reason: 'Evicted', message: 'Usage of EmptyDir volume "hidden" exceeds the limit' },
    'its pod was evicted for exceeding its limit of local storage',
  ],
  [drained(190), 'its pod was evicted through the API, as by a drain'],
  [drained(220), undefined],
])('the status %j reads: %s', (status, eviction) => {
  expect([false, true].map((isReplaced) => read(podWith(status), { isReplaced })?.eviction)).toEqual([
    eviction,
    undefined,
  ]);
});

test.each([null, 7, 'pod', { status: [] }, podWith({ startTime: time(202) })])('%j is not its pod', (json) => {
  expect(read(json)).toBeNull();
});

const endOf = (tags: object = {}): PodEnd => ({
  of: {
    nodeId: 'shop-1',
    service: 'shop',
    incarnation: 100_400 * 1024,
    tags: { namespace: 'shop', ...tags },
    lastBeatUnixMs: 200_300,
    lastBeatAtMs: 0,
  },
  hasLeft: false,
});

/** The seconds at which it asks. Without an answer, requests stay under way. */
function asked(ends: PodEnd[], answer?: PodAnswer): number[] {
  const lookups = new PodLookups(['shop'], Date.parse);
  const seconds: number[] = [];
  for (let nowMs = 0; nowMs < 120_000; nowMs += POD_TICK_MS)
    for (const lookup of lookups.due(ends, nowMs)) {
      seconds.push(nowMs / 1000);
      if (answer) lookups.take(lookup, answer);
    }
  return seconds;
}

test.each<[PodAnswer, number[]]>([
  [{ result: 'found', pod: podWith({}) }, [0, 1, 2, 3, 4, 8, 16, 32]],
  [{ result: 'failed' }, [0, 1, 2, 3, 4, 8, 16, 32]],
  [{ result: 'found', pod: podWith(states({ state: oom(100, 200) })) }, [0]],
  [{ result: 'missing' }, [0]],
  [{ result: 'refused' }, [0]],
])('it asks again only while that may help (%#)', (answer, seconds) => {
  expect(asked([endOf()], answer)).toEqual(seconds);
});

test.each([{ namespace: 'other' }, ...['', '..', 'a/log', 'a?watch=1', '%2e', 'a\n'].map((pod) => ({ pod }))])(
  'the tags %j lead to no request',
  (tags) => {
    expect(asked([endOf(tags)])).toEqual([]);
  },
);

test('many deaths make ten requests a second for a minute, and five at once', () => {
  const ends = Array.from({ length: 200 }, () => endOf());
  expect([asked(ends, { result: 'failed' }).length, asked(ends).length]).toEqual([600, 5]);
});
