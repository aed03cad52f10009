/** A gateway or a Consul agent, used through the same requests of Consul's API. */
import { execFileSync } from 'node:child_process';
import { Service, until } from '@muster/test-cluster';
import { freePort, programIn } from '@muster/testing';

const WAIT_MS_MAX = 120_000;

export class Registry {
  /** `peer`: name and version, if it is not ours. */
  constructor(
    readonly url: string,
    readonly peer?: string,
  ) {}

  /** Registers an instance on loopback, with a check by HTTP. */
  register(name: string, port: number, intervalS: number): Promise<void> {
    const Check = { HTTP: `http://127.0.0.1:${port}/health`, Interval: `${intervalS}s`, Timeout: '2s' };
    return this.put('register', { Name: name, ID: `${name}-${port}`, Address: '127.0.0.1', Port: port, Check });
  }

  deregister(name: string, port: number): Promise<void> {
    return this.put(`deregister/${name}-${port}`, {});
  }

  /** Follows the service by blocking queries. Resolves with the time at which `count` instances pass. */
  async untilPassing(name: string, count: number): Promise<number> {
    let passing = 0;
    const signal = AbortSignal.timeout(WAIT_MS_MAX);
    for (let index = '0'; ;) {
      const path = `/v1/health/service/${name}?passing&index=${index}`;
      const answer = await fetch(this.url + path, { signal }).catch((error: unknown) => {
        throw new Error(`${this.peer ?? 'the gateway'} shows ${passing} of ${name} as passing, not ${count}`, {
          cause: error,
        });
      });
      if (!answer.ok) throw new Error(`${path} was answered with ${answer.status}: ${await answer.text()}`);
      passing = ((await answer.json()) as unknown[]).length;
      if (passing === count) return performance.now();
      index = answer.headers.get('x-consul-index') ?? index;
    }
  }

  private async put(action: string, body: object): Promise<void> {
    const request = { method: 'PUT', body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
    const answer = await fetch(`${this.url}/v1/agent/service/${action}`, request);
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${action} was answered with ${answer.status}: ${text}`);
  }
}

export interface Consul {
  readonly registry: Registry;
  readonly agent: Service;
}

/** One agent in development mode, which keeps its state in memory. Null if it is not installed. */
export async function startConsul(): Promise<Consul | null> {
  const program = programIn('consul', process.env);
  if (program === null) return null;
  const [version] = execFileSync(program, ['version'], { encoding: 'utf8' }).split('\n');
  const [http, server, serf] = [await freePort(), await freePort(), await freePort()];
  const settings = [
    `ports { http = ${http}, server = ${server}, serf_lan = ${serf}, serf_wan = -1, dns = -1, grpc = -1 }`,
    'disable_update_check = true',
    'connect { enabled = false }',
  ].flatMap((setting) => ['-hcl', setting]);
  const args = ['agent', '-dev', '-bind=127.0.0.1', '-client=127.0.0.1', '-log-level=err', ...settings];
  const agent = Service.run('consul', program, args, {});
  const registry = new Registry(`http://127.0.0.1:${http}`, version);
  await until('Consul to lead', WAIT_MS_MAX, () => registry.untilPassing('consul', 1)).catch(async (error: unknown) => {
    await agent.kill();
    throw new Error(`Consul did not start: ${agent.report()}`, { cause: error });
  });
  return { registry, agent };
}
