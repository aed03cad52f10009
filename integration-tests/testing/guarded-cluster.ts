/** A local cluster with tokens and users, and beside it a gateway without coordinators. */
import { execFile } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { programOf, scratchFolder, Service, until } from '@muster/test-cluster';
import { freePort } from '@muster/testing';
import { freeOffset } from './free-offset.js';

export const TOKEN_ROLES = ['agent', 'viewer', 'writer', 'gateway', 'operator', 'metrics'] as const;
export const tokenOf = (role: string): string => `the-token-of-the-${role}`;

const START_MS_MAX = 120_000;
const run = promisify(execFile);

export class GuardedCluster {
  readonly urls = { gateway: '', coordinator: '', producer: '', consumer: '', 'gateway without coordinators': '' };
  private readonly folder = scratchFolder('guarded');
  private readonly processes: Service[] = [];

  /** Resolves once `muster up` has seen every member, and the gateway reaches producer and consumer. */
  async start(settings: Readonly<Record<string, string>>, moreTokens: readonly string[] = []): Promise<void> {
    const { folder, urls } = this;
    const lines = [...TOKEN_ROLES.map((role) => `${role} ${tokenOf(role)}`), ...moreTokens];
    writeFileSync(join(folder, 'roles'), [...lines, `agent,viewer,writer,gateway ${tokenOf('services')}`].join('\n'));
    for (const role of ['viewer', 'operator'])
      await this.muster('', 'user', 'add', role, '--role', role, '--password-to', join(folder, role));
    const env = {
      MUSTER_ACCESS_ROLES_FILE: join(folder, 'roles'),
      MUSTER_TOKEN: tokenOf('services'),
      MUSTER_COORDINATOR_STATE_BYTES_MAX: String(2 ** 20),
      ...settings,
    };
    const [offset, lonePort] = [await freeOffset(), await freePort()];
    const at = (port: number): string => `http://127.0.0.1:${port}`;
    Object.assign(urls, {
      gateway: at(8080 + offset),
      coordinator: at(8081 + offset),
      producer: at(8082 + offset),
      consumer: at(8083 + offset),
      'gateway without coordinators': at(lonePort),
    });
    const size = ['--coordinators', '1', '--nodes', '0', '--producers', '1', '--rate', '0'];
    const up = Service.start(
      'up',
      [programOf('cli'), 'up', ...size, '--port-offset', String(offset), '--data', folder],
      env,
    );
    const lone = Service.start('gateway', [programOf('gateway')], {
      ...env,
      MUSTER_HTTP_HOST: '127.0.0.1',
      MUSTER_HTTP_PORT: String(lonePort),
      MUSTER_NODE_ID: 'gateway-alone',
      MUSTER_NODE_DATA_DIR: join(folder, 'alone'),
      MUSTER_CLUSTER_BACKEND: 'sqlite',
      MUSTER_CLUSTER_STATE_PATH: join(folder, 'alone', 'cluster.db'),
      MUSTER_ACCOUNTS_USERS_FILE: join(folder, 'users'),
    });
    this.processes.push(up, lone);
    const headers = { authorization: `Bearer ${tokenOf('operator')}` };
    const hasStarted = async (): Promise<boolean> =>
      up.output.includes('all HEALTHY') &&
      (await fetch(`${urls.gateway}/api/logs`, { headers })).ok &&
      (await fetch(`${at(lonePort)}/health/ready`)).ok;
    await until(
      'the cluster',
      START_MS_MAX,
      async () => !up.isRunning || !lone.isRunning || (await hasStarted()) || undefined,
    ).catch(() => null);
    if (!(await hasStarted().catch(() => false))) throw new Error(`no cluster:\n${up.output}\n${lone.output}`);
  }

  /** The cookie and CSRF token of a new session. */
  async signIn(url: string, name: string): Promise<Record<string, string>> {
    const password = readFileSync(join(this.folder, name), 'utf8').trim();
    const answer = await fetch(`${url}/login`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name, password }),
    });
    const { csrfToken } = (await answer.json()) as { readonly csrfToken: string };
    return { cookie: answer.headers.getSetCookie()[0]?.split(';', 1)[0] ?? '', 'x-csrf-token': csrfToken };
  }

  /** What the command prints. Rejects if it fails. */
  async muster(token: string, ...args: string[]): Promise<string> {
    const end = args.includes('--') ? args.indexOf('--') : args.length;
    const env = { MUSTER_TOKEN: token, USER: 'ada', PATH: process.env['PATH'] };
    return (
      await run(process.execPath, [programOf('cli'), ...args.toSpliced(end, 0, '--data', this.folder)], {
        env,
        cwd: this.folder,
      })
    ).stdout;
  }

  /** The lines that one process has logged. */
  log(name: string): Record<string, unknown>[] {
    return readFileSync(join(this.folder, 'logs', `${name}.log`), 'utf8')
      .split('\n')
      .filter((line) => line.startsWith('{') && line.endsWith('}'))
      .map((line) => JSON.parse(line) as Record<string, unknown>);
  }

  async stop(): Promise<void> {
    await Promise.all(this.processes.map((one) => one.stop()));
    rmSync(this.folder, { recursive: true, force: true });
  }
}
