/** `examples/shop` and the chart in a namespace of their own, in the cluster that `kubectl` is set to. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nameOf, Namespace, output, ROOT, WAIT_SECONDS_MAX } from '@muster/test-cluster';
import { freePort, TestProcess } from '@muster/testing';
import { SERVICES } from '../corpus/applications/shop.js';
import { type Deployment, type Env, releaseWith, type Repair } from '../corpus/deploy/deployment.js';

export interface Images {
  readonly muster: string;
  readonly shop: string;
}

export class KubernetesShop implements Deployment {
  private constructor(
    private readonly namespace: Namespace,
    private readonly image: string,
    private readonly servicesUrl: string,
  ) {}

  /** No instance runs yet. The namespace is deleted when `use` ends. */
  static async run<T>(images: Images, signal: AbortSignal, use: (shop: KubernetesShop) => Promise<T>): Promise<T> {
    const namespace = new Namespace((await output('kubectl', ['config', 'current-context'])).trim(), signal);
    const [port, path] = [await freePort(), `/api/v1/namespaces/${namespace.name}/services`];
    await namespace.create();
    // The proxy acts with the user's rights, so it passes on only requests to the two Services.
    const paths = `--accept-paths=^${path}/(web:3000|muster-gateway:8080)/proxy/`;
    const proxy = new TestProcess('kubectl', ['--context', namespace.context, 'proxy', `--port=${port}`, paths], {
      env: process.env,
    });
    try {
      const shop = new KubernetesShop(namespace, images.shop, `http://127.0.0.1:${port}${path}`);
      await shop.apply('servers.yaml');
      await namespace.installChart(images.muster, { podFacts: { namespaces: [namespace.name] } });
      await namespace.kubectl(['wait', 'job/setup', '--for=condition=complete', `--timeout=${WAIT_SECONDS_MAX}s`]);
      return await use(shop);
    } finally {
      await proxy.stop('SIGTERM');
      await namespace.remove();
    }
  }

  get gatewayUrl(): string {
    return `${this.servicesUrl}/muster-gateway:8080/proxy`;
  }

  /** The shop runs without Muster first, as a user's application does. */
  async start(): Promise<void> {
    const rolledOut = (): Promise<unknown> =>
      Promise.all(SERVICES.map((service) => this.namespace.rolledOut(`deployment/${service}`)));
    await this.apply('services.yaml');
    await rolledOut();
    for (const service of SERVICES) await this.namespace.addAgent(service);
    await rolledOut();
  }

  async nodeIds(): Promise<string[]> {
    return (await this.namespace.pods(...SERVICES)).map(nameOf);
  }

  webUrls(): string[] {
    return [`${this.servicesUrl}/web:3000/proxy`];
  }

  async query(sql: string): Promise<number> {
    const rows = await this.namespace.kubectl(['exec', 'db-0', '--', 'psql', '-U', 'postgres', '-Atc', sql]);
    return rows.split('\n').length - 1;
  }

  async freezeDatabase(): Promise<Repair> {
    await this.signal('db-0', 'STOP');
    return () => this.signal('db-0', 'CONT');
  }

  async stopDatabase(): Promise<Repair> {
    await this.scale('statefulset/db', 0);
    return () => this.scale('statefulset/db', 1);
  }

  stopBroker(): Promise<Repair> {
    return this.kill('kafka', 'statefulset');
  }

  async kill(name: string, kind = 'deployment'): Promise<Repair> {
    const pods = (await this.namespace.pods(name)).map(nameOf);
    // The shell may end with its container.
    await Promise.allSettled(pods.map((pod) => this.signal(pod, 'KILL')));
    await this.scale(`${kind}/${name}`, 0);
    return () => this.scale(`${kind}/${name}`, pods.length);
  }

  /** Kubernetes replaces both instances, unless the first new one never becomes ready. */
  async release(service: string, bug: string): Promise<Repair> {
    await this.configure(service, releaseWith(bug));
    return () => this.namespace.kubectl(['rollout', 'undo', `deployment/${service}`]);
  }

  configure(service: string, env: Env): Promise<unknown> {
    const pairs = Object.entries(env).map((pair) => pair.join('='));
    return this.namespace.kubectl(['set', 'env', `deployment/${service}`, '-c', service, ...pairs]);
  }

  /** To all processes of a pod. */
  private signal(pod: string, signal: string): Promise<unknown> {
    return this.namespace.kubectl(['exec', pod, '--', 'sh', '-c', `kill -${signal} -1`]);
  }

  private scale(workload: string, replicas: number): Promise<unknown> {
    return this.namespace.kubectl(['scale', workload, `--replicas=${replicas}`]);
  }

  private apply(file: string): Promise<unknown> {
    const text = readFileSync(join(ROOT, 'examples', 'shop', 'kubernetes', file), 'utf8');
    return this.namespace.kubectl(['apply', '-f', '-'], text.replaceAll('shop:local', this.image));
  }
}
