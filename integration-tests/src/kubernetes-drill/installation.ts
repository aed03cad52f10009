/** The chart, the service `hello` and the witness in one namespace, and what they report. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import type { ClusterStatus, EventPage, RaftStatus } from '@muster/contracts';
import type { Deployment } from 'kubernetes-types/apps/v1.js';
import type { Secret, Service } from 'kubernetes-types/core/v1.js';
import { parseAllDocuments } from 'yaml';
import { repositoryFile } from '../repository.js';
import type { Change } from './judge.js';
import { isReady, nameOf, type Namespace } from '@muster/test-cluster';
import type { Seen } from './witness.js';

export const COORDINATORS = ['muster-coordinator-0', 'muster-coordinator-1', 'muster-coordinator-2'] as const;
/** One for each drill, because a service has one problem, which sends each fault once. */
export const PLAIN = { outlier: 'plain', oomKill: 'hungry', oomKillFailing: 'failing' } as const;
export const SHOP = ['catalog', 'orders', 'mailer', 'web'];
const MEMBERS = [
  'muster-coordinator',
  'muster-gateway',
  'muster-producer',
  'muster-consumer',
  'hello',
  ...Object.values(PLAIN),
  ...SHOP,
];
const COORDINATOR_PORT = 8081;
/** In bash, because starting Node for each poll would load the coordinator that is judged. Fails unless it gets 200. */
const READ = `exec 3<>/dev/tcp/127.0.0.1/${COORDINATOR_PORT} &&
  printf 'GET %s HTTP/1.0\\r\\nAuthorization: Bearer %s\\r\\n\\r\\n' "$1" "$MUSTER_TOKEN" >&3 &&
  read -t 10 -r _ status _ <&3 && [ "$status" = 200 ] && timeout 10 sed '1,/^\\r$/d' <&3`;
const WITNESS = { name: 'witness', labels: { 'app.kubernetes.io/name': 'witness' } };
const WITNESS_PORT = 9000;
/** So that 30 pods fit on two cores. */
const HELLO_CPU = '20m';

export class Installation {
  constructor(
    readonly namespace: Namespace,
    private readonly valuesFiles: readonly string[],
  ) {}

  deploy(image: string, values: object = {}): Promise<void> {
    const notifications = { webhookUrl: `http://witness:${WITNESS_PORT}/` };
    return this.namespace.installChart(image, { notifications, ...values }, this.valuesFiles);
  }

  /** Three pods of `kubernetes/hello`. `source` replaces its program. */
  async deployHello(image: string): Promise<void> {
    const read = (name: string): string => readFileSync(repositoryFile(`kubernetes/hello/${name}`), 'utf8');
    const [deployment, budget] = parseAllDocuments(read('hello.yaml')).map((one) => one.toJS() as Deployment);
    const container = deployment?.spec?.template.spec?.containers[0];
    assert(deployment?.spec && budget && container?.resources?.requests, 'hello.yaml has another form than expected');
    deployment.spec.replicas = 3;
    container.image = image;
    container.resources.requests['cpu'] = HELLO_CPU;
    await this.namespace.apply([configMap('hello', { 'hello.mjs': read('hello.mjs') }), deployment, budget]);
    await this.namespace.rolledOut('deployment/hello');
  }

  /** The URL of a Service that needs no DNS. */
  async urlOf(service: string): Promise<string> {
    const { spec } = JSON.parse(await this.namespace.kubectl(['get', 'service', service, '-o', 'json'])) as Service;
    const ip = spec?.clusterIP ?? '';
    return `http://${isIPv6(ip) ? `[${ip}]` : ip}:${spec?.ports?.[0]?.port}/`;
  }

  async exposeWitness(): Promise<string> {
    const spec = { selector: WITNESS.labels, ports: [{ port: WITNESS_PORT }] };
    await this.namespace.apply([{ apiVersion: 'v1', kind: 'Service', metadata: WITNESS, spec }]);
    return this.urlOf(WITNESS.name);
  }

  async startWitness(image: string, shopUrl = ''): Promise<void> {
    const source = readFileSync(new URL('witness.js', import.meta.url), 'utf8');
    await this.exposeWitness();
    const container = {
      name: 'witness',
      image,
      args: ['/witness/witness.mjs'],
      env: [
        { name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'muster', key: 'operator-token' } } },
        { name: 'SHOP_URL', value: shopUrl },
      ],
      resources: { requests: { cpu: '100m', memory: '96Mi' } },
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
      volumeMounts: [{ name: 'source', mountPath: '/witness' }],
    };
    const spec = {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
      securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: 'RuntimeDefault' } },
      containers: [container],
      volumes: [{ name: 'source', configMap: { name: 'witness' } }],
    };
    await this.namespace.apply([
      configMap('witness', { 'witness.mjs': source }),
      { apiVersion: 'v1', kind: 'Pod', metadata: WITNESS, spec },
    ]);
    await this.namespace.until('the witness sends requests', async () => assert((await this.seen()).requests > 0));
  }

  seen(): Promise<Seen> {
    return this.namespace.read('witness', WITNESS_PORT, '/');
  }

  pauseWitness(durationMs: number): Promise<Seen> {
    return this.namespace.read('witness', WITNESS_PORT, `/pause/${durationMs}`);
  }

  /** Asks from inside the pod, which has the operator's token. The proxy of the API server passes no token on. */
  private async read<T>(coordinator: string, path: string): Promise<T> {
    const command = ['bash', '-c', READ, 'read', path];
    return JSON.parse(await this.namespace.kubectl(['exec', coordinator, '--', ...command])) as T;
  }

  raft(coordinator: string = COORDINATORS[0]): Promise<RaftStatus> {
    return this.read(coordinator, '/raft/status');
  }

  status(): Promise<ClusterStatus> {
    return this.read(COORDINATORS[0], '/cluster/status?consistency=linearizable');
  }

  async openProblems(): Promise<string[]> {
    const path = '/cluster/problems';
    const { problems } = await this.read<{ problems: { key: string }[] }>(COORDINATORS[0], path);
    return problems.map(({ key }) => key);
  }

  calm(): Promise<void> {
    return this.namespace.until('no problem is open', async () => assert.deepEqual(await this.openProblems(), []));
  }

  muster(...args: string[]): Promise<string> {
    return this.namespace.kubectl(['exec', COORDINATORS[0], '--', 'muster', ...args]);
  }

  async secrets(): Promise<Record<string, string>> {
    return (JSON.parse(await this.namespace.kubectl(['get', 'secret', 'muster', '-o', 'json'])) as Secret).data ?? {};
  }

  /** Every change of a member's state after this index of the log, in order, and the index that they reach. */
  async changesSince(index: number): Promise<{ changes: Change[]; index: number }> {
    const path = `/cluster/events?format=json&limit=1000&since=${index}`;
    const page = await this.read<EventPage>(COORDINATORS[0], path);
    assert.equal(page.missingUpToIndex, null, 'events are missing, so verdicts cannot be judged');
    if (page.events.length === 0) return { changes: [], index };
    const changes = page.events.flatMap(({ data }) =>
      'member' in data && data.from !== data.to
        ? [{ nodeId: data.member.nodeId, service: data.member.service, to: data.to }]
        : [],
    );
    const rest = await this.changesSince(page.nextSince);
    return { changes: [...changes, ...rest.changes], index: rest.index };
  }

  /** Waits until all pods are ready and HEALTHY, no other member is alive, and three coordinators vote. */
  async settled(): Promise<void> {
    await this.namespace.until('the cluster settles', async () => {
      const pods = await this.namespace.pods(...MEMBERS);
      assert.deepEqual(pods.filter((pod) => !isReady(pod)).map(nameOf), []);
      const alive = Object.values((await this.status()).membership).filter(({ status }) => status !== 'LEFT');
      assert.deepEqual(
        alive.map(({ nodeId, status }) => `${nodeId} ${status}`).toSorted(),
        pods.map((pod) => `${nameOf(pod)} HEALTHY`).toSorted(),
      );
      const { peers } = await this.raft();
      assert.deepEqual(peers.map(({ nodeId, voter }) => (voter ? nodeId : '')).toSorted(), COORDINATORS);
    });
  }
}

const configMap = (name: string, data: Record<string, string>): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data,
});
