/** A namespace of the drill's own, and `kubectl` and `helm` for it. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Pod } from 'kubernetes-types/core/v1.js';
import { ROOT } from './service.js';

export const WAIT_SECONDS_MAX = 600;
const COMMAND_MS_MAX = (WAIT_SECONDS_MAX + 30) * 1000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
const POLL_MS = 1500;
/** So that 30 pods fit on two cores. */
const SMALL = { resources: { requests: { cpu: '100m' } } };

export function output(program: string, args: readonly string[], input = '', signal?: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { timeout: COMMAND_MS_MAX, maxBuffer: OUTPUT_BYTES_MAX, signal };
    const child = execFile(program, args, options, (error, stdout) => (error ? reject(error) : resolve(stdout)));
    // A program that ends without reading says why by its exit code.
    child.stdin?.on('error', () => undefined).end(input);
  });
}

export const isReady = (pod: Pod): boolean =>
  pod.metadata?.deletionTimestamp === undefined &&
  (pod.status?.conditions ?? []).some(({ type, status }) => type === 'Ready' && status === 'True');

export const nameOf = (pod: Pod | undefined): string => pod?.metadata?.name ?? '';

/** The patch that the notes of the chart print for a Deployment. */
export function agentPatchIn(notes: string, deployment: string): string {
  const patch = /^spec:\n(?: .*\n)+/m.exec(notes)?.[0];
  if (patch === undefined) throw new Error(`the notes of the chart have no patch: ${notes}`);
  return patch.replaceAll('my-service', deployment);
}

export class Namespace {
  readonly name = `muster-drill-${randomBytes(3).toString('hex')}`;

  /** The context is fixed at the start, so that a switch in another terminal does not move the drill. */
  constructor(
    readonly context: string,
    private readonly interrupted: AbortSignal,
  ) {}

  async create(): Promise<void> {
    const metadata = { name: this.name, labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } };
    await this.kubectl(['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata }));
  }

  /** Also works after an interrupt. Helm goes first, because further values may have made resources of the whole cluster. */
  async remove(): Promise<void> {
    await output('helm', [
      '--kube-context',
      this.context,
      '--namespace',
      this.name,
      'uninstall',
      'muster',
      '--ignore-not-found',
      // A namespace that still has a coordinator stays for half of that pod's grace period.
      '--cascade=foreground',
      '--wait',
    ]);
    await output('kubectl', ['--context', this.context, 'delete', 'namespace', this.name, '--ignore-not-found']);
  }

  kubectl(args: readonly string[], input?: string): Promise<string> {
    return output('kubectl', ['--context', this.context, '--namespace', this.name, ...args], input, this.interrupted);
  }

  helm(args: readonly string[], input?: string): Promise<string> {
    return output('helm', ['--kube-context', this.context, '--namespace', this.name, ...args], input, this.interrupted);
  }

  /** Installs or upgrades the chart as `muster`, and returns when Helm sees all pods ready. */
  async installChart(image: string, values: object, valuesFiles: readonly string[] = []): Promise<void> {
    const colon = image.lastIndexOf(':');
    const named = { repository: image.slice(0, colon), tag: image.slice(colon + 1) };
    const files = [...valuesFiles, '-'].flatMap((file) => ['--values', file]);
    const command = ['upgrade', '--install', 'muster', join(ROOT, 'kubernetes', 'chart'), ...files];
    await this.helm(
      [...command, '--wait', `--timeout=${WAIT_SECONDS_MAX}s`],
      JSON.stringify({ image: named, coordinator: SMALL, gateway: SMALL, ...values }),
    );
  }

  /** Makes the pods of a Deployment members, by the lines that the chart prints. */
  async addAgent(deployment: string): Promise<void> {
    const patch = agentPatchIn(await this.helm(['get', 'notes', 'muster']), deployment);
    await this.kubectl(['patch', 'deployment', deployment, '--patch', patch]);
  }

  async apply(items: readonly object[]): Promise<void> {
    await this.kubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  }

  /** The pods of these workloads, or all. */
  async pods(...workloads: string[]): Promise<Pod[]> {
    const selector = workloads.length === 0 ? [] : ['-l', `app.kubernetes.io/name in (${workloads.join(',')})`];
    return (JSON.parse(await this.kubectl(['get', 'pods', '-o', 'json', ...selector])) as { items: Pod[] }).items;
  }

  /** A GET at a pod, through the API server. */
  async read<T>(pod: string, port: number, path: string): Promise<T> {
    const url = `/api/v1/namespaces/${this.name}/pods/${pod}:${port}/proxy${path}`;
    return JSON.parse(await this.kubectl(['get', '--raw', url, '--request-timeout=10s'])) as T;
  }

  async rolledOut(workload: string): Promise<void> {
    await this.kubectl(['rollout', 'status', workload, `--timeout=${WAIT_SECONDS_MAX}s`]);
  }

  pause(durationMs: number): Promise<void> {
    return pause(durationMs, undefined, { signal: this.interrupted });
  }

  /** Repeats `poll` until it does not throw. Pods come and go, so any error may pass. */
  async until<T>(claim: string, poll: () => Promise<T>): Promise<T> {
    const endMs = performance.now() + WAIT_SECONDS_MAX * 1000;
    for (;;) {
      try {
        return await poll();
      } catch (error) {
        if (performance.now() > endMs)
          throw new Error(`not within ${WAIT_SECONDS_MAX} s: ${claim}: ${(error as Error).message}`, { cause: error });
      }
      await this.pause(POLL_MS);
    }
  }
}
