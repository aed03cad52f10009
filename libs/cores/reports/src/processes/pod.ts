/**
 * This file reads how one process has ended from the JSON of its Kubernetes pod. It finds the container of the process,
 * and then the termination whose times match the life of the process. Nothing but the fields of `PodFacts` is returned.
 */
import type { Exit } from '@muster/contracts';

type Eviction = Extract<Exit, { kind: 'pod-evicted' }>;

export interface PodFacts {
  readonly node: string | undefined;
  readonly image: string | undefined;
  readonly exitCode: number | undefined;
  readonly isOomKilled: boolean;
  /** This says why Kubernetes has ended the pod. It is undefined if Kubernetes has not ended the pod. */
  readonly eviction: Eviction | undefined;
  /** True if asking Kubernetes again would add no information. */
  readonly isFinal: boolean;
}

/**
 * Describes a process that has ended. Its times come from the clock of its Kubernetes node, so they can be compared
 * with the times of the containers on that node.
 */
export interface EndedProcess {
  readonly service: string;
  readonly container: string | undefined;
  readonly bootUnixMs: number;
  readonly lastBeatUnixMs: number;
  /** The process had ended by this time. A container that finished later has outlived the process, and is ignored. */
  readonly endedByUnixMs: number;
  /** True if a newer process now uses the same node id. */
  readonly isReplaced: boolean;
}

/** Converts an RFC 3339 time to milliseconds since 1970, and returns NaN for any other text. */
export type ParseTime = (text: string) => number;

type ReadTime = (json: unknown, key: string) => number;

/** Kubernetes truncates its times to whole seconds, so a time in a pod may be too early by this much. */
const RESOLUTION_MS = 1000;
/** Maps each reason of the pod condition `DisruptionTarget` to the cause of an eviction. */
const DISRUPTIONS = new Map<unknown, Eviction['cause']>([
  ['PreemptionByScheduler', 'preemption'],
  ['DeletionByTaintManager', 'taint'],
  ['EvictionByEvictionAPI', 'api'],
  ['DeletionByPodGC', 'node-gone'],
  ['TerminationByKubelet', 'kubelet'],
]);

const read = (json: unknown, ...path: string[]): unknown =>
  path.reduce((value, key) => (value as Record<string, unknown> | null | undefined)?.[key], json);

function readList(json: unknown, key: string): unknown[] {
  const value = read(json, key);
  return Array.isArray(value) ? value : [];
}

function readText(json: unknown, key: string): string {
  const value = read(json, key);
  return typeof value === 'string' ? value : '';
}

const readName = (json: unknown, key: string): string | undefined =>
  /^[\w.:/@-]{1,253}$/.exec(readText(json, key))?.[0];

/** Reads how the process has ended. Returns null if the JSON is not a pod, or is a later pod with the same name. */
export function readPodFacts(pod: unknown, ended: EndedProcess, parseTime: ParseTime): PodFacts | null {
  const readTime: ReadTime = (json, key) => parseTime(readText(json, key));
  const spec = read(pod, 'spec');
  const status = read(pod, 'status');
  // A pod that started after the process is a later pod with the same name. The kubelet sets `startTime` when it
  // accepts a pod, which is before any process in the pod starts.
  const isPodOfProcess = readTime(status, 'startTime') <= ended.bootUnixMs;
  if (!isPodOfProcess) return null;

  const container = findContainer(spec, ended);
  const containerStatus = findContainerStatus(status, container);
  const currentTermination = read(containerStatus, 'state', 'terminated');
  const termination = [currentTermination, read(containerStatus, 'lastState', 'terminated')].find((candidate) =>
    isRunOfProcess(ended, readTime(candidate, 'startedAt'), readTime(candidate, 'finishedAt')),
  );
  const isRestarted = termination !== undefined && currentTermination === undefined;
  const isOomKilled = read(termination, 'reason') === 'OOMKilled';
  const mayBeEvicted = !isOomKilled && !isRestarted && !ended.isReplaced;
  const exitCode = read(termination, 'exitCode');
  const phase = read(status, 'phase');
  return {
    node: readName(spec, 'nodeName'),
    image: readName(container, 'image'),
    exitCode: typeof exitCode === 'number' ? exitCode : undefined,
    isOomKilled,
    eviction: mayBeEvicted ? (describeEviction(status) ?? describeDisruption(status, ended, readTime)) : undefined,
    // The end of the container alone is not final, because Kubernetes may report an eviction later.
    isFinal: isOomKilled || isRestarted || phase === 'Failed' || phase === 'Succeeded',
  };
}

function isRunOfProcess(ended: EndedProcess, startedUnixMs: number, finishedUnixMs: number): boolean {
  const lastAliveUnixMs = Math.max(ended.bootUnixMs, ended.lastBeatUnixMs - RESOLUTION_MS);
  const hasFinishedWithProcess = finishedUnixMs > lastAliveUnixMs && finishedUnixMs <= ended.endedByUnixMs;
  return startedUnixMs <= ended.bootUnixMs && hasFinishedWithProcess;
}

/**
 * Finds the container in which the process ran, or returns undefined if several containers could be the right one. Only
 * the names of environment variables are read, never their values.
 */
function findContainer(spec: unknown, ended: EndedProcess): unknown {
  const mainContainers = readList(spec, 'containers');
  const sidecars = readList(spec, 'initContainers').filter((init) => read(init, 'restartPolicy') === 'Always');
  const containers = [...mainContainers, ...sidecars];
  const listNamed = (name: string): unknown[] => containers.filter((container) => read(container, 'name') === name);
  if (ended.container !== undefined) return listNamed(ended.container)[0];
  const configured = containers.filter(hasMusterVariable);
  if (configured.length === 1) return configured[0];
  const namedAfterService = listNamed(ended.service);
  if (namedAfterService.length === 1) return namedAfterService[0];
  return configured.length === 0 && mainContainers.length === 1 ? mainContainers[0] : undefined;
}

const hasMusterVariable = (container: unknown): boolean =>
  readList(container, 'env').some((variable) => readText(variable, 'name').startsWith('MUSTER_'));

function findContainerStatus(podStatus: unknown, container: unknown): unknown {
  if (container === undefined) return undefined;
  const statuses = [...readList(podStatus, 'containerStatuses'), ...readList(podStatus, 'initContainerStatuses')];
  return statuses.find((status) => read(status, 'name') === read(container, 'name'));
}

/**
 * Describes an eviction by the kubelet. The matched messages come from `pkg/kubelet/eviction/helpers.go` in Kubernetes.
 */
function describeEviction(status: unknown): Eviction | undefined {
  if (read(status, 'reason') !== 'Evicted') return undefined;
  const message = readText(status, 'message');
  const resource = /^The node was low on resource: ([a-z-]{1,32})\./.exec(message)?.[1];
  if (resource !== undefined) return { kind: 'pod-evicted', cause: 'node-pressure', resource };
  const isForStorage = /ephemeral (?:local )?storage|EmptyDir/.test(message);
  return { kind: 'pod-evicted', cause: isForStorage ? 'storage-limit' : 'unknown' };
}

function describeDisruption(status: unknown, ended: EndedProcess, readTime: ReadTime): Eviction | undefined {
  const disruption = readList(status, 'conditions').find(
    (condition) =>
      read(condition, 'type') === 'DisruptionTarget' &&
      read(condition, 'status') === 'True' &&
      readTime(condition, 'lastTransitionTime') <= ended.endedByUnixMs,
  );
  const cause = DISRUPTIONS.get(read(disruption, 'reason'));
  return cause && { kind: 'pod-evicted', cause };
}
