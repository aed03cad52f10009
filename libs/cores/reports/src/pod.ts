/** Reads how one process has ended from the JSON of its pod. Only the fields of `PodFacts` leave this file. */

export interface PodFacts {
  readonly node: string | undefined;
  readonly image: string | undefined;
  readonly exitCode: number | undefined;
  readonly isOomKilled: boolean;
  /** Why Kubernetes has ended the pod, as a phrase. */
  readonly eviction: string | undefined;
  /** A later answer would add nothing. */
  readonly isFinal: boolean;
}

/** Its times are by the clock of its node, which also dates the containers. */
export interface EndedProcess {
  readonly service: string;
  readonly container: string | undefined;
  readonly bootUnixMs: number;
  readonly lastBeatUnixMs: number;
  /** A container that ran longer than this has outlived the process. */
  readonly endedByUnixMs: number;
  /** Another process has its node id by now. */
  readonly isReplaced: boolean;
}

/** From RFC 3339 to milliseconds since 1970, or NaN. */
export type ParseTime = (text: string) => number;

/** Kubernetes cuts times to whole seconds. */
const RESOLUTION_MS = 1000;
/** By the reason of the condition `DisruptionTarget`. */
const DISRUPTIONS = new Map<unknown, string>([
  ['PreemptionByScheduler', 'its pod was preempted by one of higher priority'],
  ['DeletionByTaintManager', 'its pod was evicted for a taint of its node'],
  ['EvictionByEvictionAPI', 'its pod was evicted through the API, as by a drain'],
  ['DeletionByPodGC', 'its node no longer exists'],
  ['TerminationByKubelet', 'the kubelet ended its pod'],
]);

const at = (json: unknown, ...path: string[]): unknown =>
  path.reduce((value, key) => (value as Record<string, unknown> | null | undefined)?.[key], json);
const listOf = (json: unknown): unknown[] => (Array.isArray(json) ? json : []);
const textOf = (json: unknown): string => (typeof json === 'string' ? json : '');
const nameOf = (json: unknown): string | undefined => /^[\w.:/@-]{1,253}$/.exec(textOf(json))?.[0];

/** Null if it is no pod, or a later pod of the same name. */
export function podFactsOf(pod: unknown, ended: EndedProcess, parseTime: ParseTime): PodFacts | null {
  const timeOf = (json: unknown, key: string): number => parseTime(textOf(at(json, key)));
  const status = at(pod, 'status');
  // The kubelet sets `startTime` when it accepts the pod.
  if (!(timeOf(status, 'startTime') <= ended.bootUnixMs)) return null;
  const container = containerOf(at(pod, 'spec'), ended);
  const states = [...listOf(at(status, 'containerStatuses')), ...listOf(at(status, 'initContainerStatuses'))].find(
    (one) => container !== undefined && at(one, 'name') === at(container, 'name'),
  );
  const termination = [at(states, 'state', 'terminated'), at(states, 'lastState', 'terminated')].find((one) =>
    isRunOf(ended, timeOf(one, 'startedAt'), timeOf(one, 'finishedAt')),
  );
  const isRestarted = termination !== undefined && at(states, 'state', 'terminated') === undefined;
  const isOomKilled = at(termination, 'reason') === 'OOMKilled';
  const disruption = listOf(at(status, 'conditions')).find(
    (one) =>
      at(one, 'type') === 'DisruptionTarget' &&
      at(one, 'status') === 'True' &&
      timeOf(one, 'lastTransitionTime') <= ended.endedByUnixMs,
  );
  const eviction =
    isOomKilled || isRestarted || ended.isReplaced
      ? undefined
      : (evictionOf(status) ?? DISRUPTIONS.get(at(disruption, 'reason')));
  const exitCode = at(termination, 'exitCode');
  return {
    node: nameOf(at(pod, 'spec', 'nodeName')),
    image: nameOf(at(container, 'image')),
    exitCode: typeof exitCode === 'number' ? exitCode : undefined,
    isOomKilled,
    eviction,
    // An eviction may show later than the end of the container.
    isFinal: isOomKilled || isRestarted || at(status, 'phase') === 'Failed' || at(status, 'phase') === 'Succeeded',
  };
}

const isRunOf = (ended: EndedProcess, startedUnixMs: number, finishedUnixMs: number): boolean =>
  startedUnixMs <= ended.bootUnixMs &&
  finishedUnixMs > Math.max(ended.bootUnixMs, ended.lastBeatUnixMs - RESOLUTION_MS) &&
  finishedUnixMs <= ended.endedByUnixMs;

/** Undefined if several could be the member's. Of variables, only the names are read. */
function containerOf(spec: unknown, { container, service }: EndedProcess): unknown {
  const main = listOf(at(spec, 'containers'));
  const all = [...main, ...listOf(at(spec, 'initContainers')).filter((one) => at(one, 'restartPolicy') === 'Always')];
  const named = (name: string): unknown[] => all.filter((one) => at(one, 'name') === name);
  if (container !== undefined) return named(container)[0];
  const configured = all.filter((one) =>
    listOf(at(one, 'env')).some((variable) => textOf(at(variable, 'name')).startsWith('MUSTER_')),
  );
  return [configured, named(service), configured.length === 0 ? main : []].find(({ length }) => length === 1)?.[0];
}

/** The messages are those of Kubernetes' `pkg/kubelet/eviction/helpers.go`. */
function evictionOf(status: unknown): string | undefined {
  if (at(status, 'reason') !== 'Evicted') return undefined;
  const message = textOf(at(status, 'message'));
  const resource = /^The node was low on resource: ([a-z-]{1,32})\./.exec(message)?.[1];
  if (resource !== undefined) return `its pod was evicted, because its node was low on ${resource}`;
  return `its pod was evicted${/ephemeral (?:local )?storage|EmptyDir/.test(message) ? ' for exceeding its limit of local storage' : ''}`;
}
