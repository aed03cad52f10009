import { type EndedProcess, readPodFacts } from './pod.js';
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
const buildPod = (status: object, containers: object[] = [{ name: 'proxy' }, APP]) => ({
  spec: { nodeName: 'n1', containers },
  status: { startTime: time(10), ...status },
});
const states = (more: object) => ({ containerStatuses: [{ name: 'app', ...more }] });
const read = (pod: unknown, more: Partial<EndedProcess> = {}) => readPodFacts(pod, { ...ENDED, ...more }, Date.parse);

test.each(['state', 'lastState'])(
  'an OOM kill is read from the field %s, and no message or variable of the pod is copied',
  (key) => {
    expect(read(buildPod(states({ [key]: oom(100, 200) })))).toEqual({
      node: 'n1',
      image: 'shop:2',
      exitCode: 137,
      isOomKilled: true,
      isFinal: true,
    });
  },
);

test.each<[string, object, Partial<EndedProcess>]>([
  ['an older run', { lastState: oom(10, 99) }, {}],
  ['an older run in the second of a short life', { lastState: oom(10, 100) }, { lastBeatUnixMs: 100_600 }],
  ['a later run', { state: oom(201, 203) }, {}],
  ['a container that outlived the process', { state: oom(100, 215) }, {}],
  ['a sidecar', { name: 'proxy', state: oom(100, 200) }, {}],
  ['another container than the tag names', { state: oom(100, 200) }, { container: 'proxy' }],
  ['a container that the kubelet has lost', { state: { terminated: { exitCode: 137, finishedAt: null } } }, {}],
])('the termination of %s is not taken for the end of the process', (_, state, ended) => {
  expect(read(buildPod(states(state)), ended)).toMatchObject({
    exitCode: undefined,
    isOomKilled: false,
    isFinal: false,
  });
});

test('if no container has a MUSTER_ variable, only a container named after the service is read', () => {
  const pod = buildPod(states({ state: oom(100, 200) }), [{ name: 'app' }, { name: 'proxy' }]);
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
    { kind: 'pod-evicted', cause: 'node-pressure', resource: 'memory' },
  ],
  [
    { reason: 'Evicted', message: 'Usage of EmptyDir volume "hidden" exceeds the limit' },
    { kind: 'pod-evicted', cause: 'storage-limit' },
  ],
  [drained(190), { kind: 'pod-evicted', cause: 'api' }],
  [drained(220), undefined],
])('the pod status %j gives the eviction %j', (status, eviction) => {
  expect([false, true].map((isReplaced) => read(buildPod(status), { isReplaced })?.eviction)).toEqual([
    eviction,
    undefined,
  ]);
});

test.each([null, 7, 'pod', { status: [] }, buildPod({ startTime: time(202) })])(
  'the JSON %j is not taken for the pod of the process',
  (json) => {
    expect(read(json)).toBeNull();
  },
);

const buildEnd = (tags: object = {}): PodEnd => ({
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

/** Lists the seconds at which pods are requested. If no answer is given, the requests never complete. */
function listRequestSeconds(ends: PodEnd[], answer?: PodAnswer): number[] {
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
  [{ result: 'found', pod: buildPod({}) }, [0, 1, 2, 3, 4, 8, 16, 32]],
  [{ result: 'failed' }, [0, 1, 2, 3, 4, 8, 16, 32]],
  [{ result: 'found', pod: buildPod(states({ state: oom(100, 200) })) }, [0]],
  [{ result: 'missing' }, [0]],
  [{ result: 'refused' }, [0]],
])('a pod is requested again only while a later answer may add something (%#)', (answer, seconds) => {
  expect(listRequestSeconds([buildEnd()], answer)).toEqual(seconds);
});

test.each([{ namespace: 'other' }, ...['', '..', 'a/log', 'a?watch=1', '%2e', 'a\n'].map((pod) => ({ pod }))])(
  'the tags %j cause no request to Kubernetes',
  (tags) => {
    expect(listRequestSeconds([buildEnd(tags)])).toEqual([]);
  },
);

test('when many processes end, requests are limited to ten a second for one minute, and to five at a time', () => {
  const ends = Array.from({ length: 200 }, () => buildEnd());
  expect([listRequestSeconds(ends, { result: 'failed' }).length, listRequestSeconds(ends).length]).toEqual([600, 5]);
});
