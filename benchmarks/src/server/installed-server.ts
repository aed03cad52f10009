/** `muster server` as a user installs and starts it. */
import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { ROOT, Service, TestServer, until } from '@muster/test-cluster';

const run = promisify(execFile);
const WAIT_MS_MAX = 120_000;
const MEMBERS_PROGRAM = join(ROOT, 'benchmarks', 'dist', 'server', 'members-main.js');

/** Resolves with the path of the tarball. */
export async function packCheckout(folder: string): Promise<string> {
  await run(process.execPath, [join(ROOT, 'tools', 'release', 'pack.mjs'), folder]);
  return join(
    folder,
    readdirSync(folder).find((name) => name.startsWith('muster-cluster'))!,
  );
}

export class InstalledServer {
  private url = '';
  private data = '';
  private coordinatorUrl = '';
  private readonly started: Service[] = [];

  private constructor(
    readonly name: string,
    private readonly folder: string,
  ) {}

  static async install(name: string, tarball: string, folder: string): Promise<InstalledServer> {
    mkdirSync(folder);
    writeFileSync(join(folder, 'package.json'), '{}');
    await run('npm', ['install', '--no-audit', '--no-fund', resolve(tarball)], { cwd: folder });
    return new InstalledServer(name, folder);
  }

  get gatewayUrl(): string {
    return this.url;
  }

  /** It runs on the package's own Node, so that it shares no pages with other programs of this machine. */
  async start(dataName: string, env: Readonly<Record<string, string>> = {}): Promise<Service> {
    const planned = await TestServer.plan();
    await planned.close();
    this.url = planned.url;
    this.coordinatorUrl = `http://127.0.0.1:${planned.port + 1}`;
    this.data = join(this.folder, dataName);
    const modules = join(this.folder, 'node_modules');
    const node = join(modules, `node-${process.platform}-${process.arch}`, 'bin', 'node');
    const args = [join(modules, 'muster-cluster', 'bin', 'muster.mjs'), 'server', '--data', this.data];
    const server = Service.run('server', node, [...args, '--port', String(planned.port)], {
      HOME: this.folder,
      ...env,
    });
    this.started.push(server);
    const isOver = async (): Promise<true | undefined> =>
      server.output.includes('Muster is ready') || server.hasEnded || undefined;
    await until('the server to be ready', WAIT_MS_MAX, isOver, 10);
    if (server.hasEnded) throw new Error(server.report());
    return server;
  }

  /** The members are named `NAME-0` and upwards. */
  async join(name: string, count: number): Promise<Service> {
    const env = { MUSTER_URL: this.url, MUSTER_TOKEN: this.tokenOf('agent') };
    const members = Service.start(name, [MEMBERS_PROGRAM, name, String(count)], env);
    this.started.push(members);
    for (let index = 0; index < count; index++) await this.untilIs(`${name}-${index}`, 'HEALTHY');
    return members;
  }

  /** Asks the coordinator, because a flooded gateway may refuse the question. */
  async untilIs(nodeId: string, status: string): Promise<void> {
    const headers = { authorization: `Bearer ${this.tokenOf('viewer')}` };
    const isSo = async (): Promise<true | undefined> => {
      const answer = await fetch(`${this.coordinatorUrl}/cluster/members/${nodeId}`, { headers });
      return (await answer.text()).includes(`"status":"${status}"`) || undefined;
    };
    await until(`${nodeId} to be ${status}`, WAIT_MS_MAX, isSo, 10);
  }

  tokenOf(role: 'agent' | 'viewer'): string {
    return readFileSync(join(this.data, 'tokens', role), 'utf8').trim();
  }

  async stop(): Promise<void> {
    for (const each of this.started.splice(0).toReversed()) await each.stop();
  }
}
