/** Two hosts with a cable between them, and nginx with nothing but `proxy_pass` on port 443 of Muster's. Needs root. */
import { execFile, execFileSync } from 'node:child_process';
import { chmodSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { isApart, programOf, ROOT, scratchFolder, Service, until } from '@muster/test-cluster';
import { TestAuthority } from '@muster/testing';

type Env = Readonly<Record<string, string>>;
export type HostName = 'muster' | 'services';

export const ADDRESSES = { muster: '10.77.0.1', services: '10.77.0.2' } as const;
export const PROXY_URL = `https://${ADDRESSES.muster}`;
export const WAIT_MS = 120_000;
const PATH = `${process.env['PATH']}:/usr/sbin:/sbin`;
const TEMP_FOLDERS = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];

export class ProxiedNetwork {
  readonly folder = scratchFolder('proxied');
  private readonly started: Service[] = [];
  private readonly pids = { muster: 0, services: 0 };
  private proxy: Service | undefined;
  private caFile = '';

  /** `ports` are those of the gateways. Muster's host takes no other connection from outside than to the proxy. */
  static async open(ports: readonly number[]): Promise<ProxiedNetwork> {
    const network = new ProxiedNetwork();
    try {
      await network.connect();
      await network.configureProxy(ports);
      network.shell('muster', 'iptables -A INPUT -i cable -p tcp --dport 8000:8999 -j DROP');
      network.startProxy();
    } catch (error) {
      // The processes that hold the namespaces would keep the test from ever ending.
      await network.close();
      throw error;
    }
    return network;
  }

  /** What a service needs to know. */
  get env(): Env {
    return { MUSTER_URL: PROXY_URL, NODE_EXTRA_CA_CERTS: this.caFile };
  }

  shell(host: HostName, command: string): void {
    execFileSync('nsenter', [...this.enter(host), 'sh', '-ec', command], { env: { PATH }, stdio: 'pipe' });
  }

  run(host: HostName, command: string, args: readonly string[], env: Env = {}): Service {
    const all = { PATH, HOME: this.folder, ...env };
    const service = Service.run(
      command,
      'nsenter',
      [...this.enter(host), `--wd=${this.folder}`, command, ...args],
      all,
    );
    this.started.push(service);
    return service;
  }

  muster(host: HostName, args: readonly string[], env: Env = {}): Service {
    return this.run(host, process.execPath, [programOf('cli'), ...args], env);
  }

  /** An unchanged program on the host of the services, with `name` as its service and node id. */
  preloaded(name: string, program: string, env: Env): Service {
    const file = join(this.folder, `${name}.cjs`);
    writeFileSync(file, program);
    const args = ['--require', join(ROOT, 'libs/sdk/agent/dist/register.js'), file];
    return this.run('services', process.execPath, args, {
      ...this.env,
      MUSTER_SERVICE: name,
      MUSTER_NODE_ID: name,
      ...env,
    });
  }

  /** Reads from a port of Muster's host, without the proxy. */
  async read(port: number, path: string, token = ''): Promise<string> {
    const curl = ['curl', '-sS', '-m', '10', '-H', `authorization: Bearer ${token}`, `http://127.0.0.1:${port}${path}`];
    return (await promisify(execFile)('nsenter', [...this.enter('muster'), ...curl])).stdout;
  }

  startProxy(): void {
    const settings = `daemon off; pid ${this.folder}/nginx.pid; error_log stderr;`;
    this.proxy = this.run('muster', 'nginx', ['-c', join(this.folder, 'nginx.conf'), '-g', settings]);
  }

  reloadProxy(): void {
    if (this.proxy !== undefined) process.kill(this.proxy.pid, 'SIGHUP');
  }

  async stopProxy(): Promise<void> {
    await this.proxy?.stop();
  }

  async close(): Promise<void> {
    for (const service of this.started.toReversed()) await service.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }

  private enter(host: HostName): string[] {
    return [`--target=${this.pids[host]}`, '--net'];
  }

  private async connect(): Promise<void> {
    const hosts = ['muster', 'services'] as const;
    for (const host of hosts) {
      // A namespace lasts as long as a process is in it.
      const keeper = Service.run(host, 'unshare', ['--net', 'sleep', 'infinity'], {});
      this.started.push(keeper);
      this.pids[host] = await until(`the network of ${host}`, WAIT_MS, async () =>
        isApart(keeper.pid) ? keeper.pid : undefined,
      );
    }
    this.shell('muster', `ip link add cable type veth peer name cable netns ${this.pids.services}`);
    for (const host of hosts)
      this.shell(host, `ip link set lo up; ip addr add ${ADDRESSES[host]}/24 dev cable; ip link set cable up`);
  }

  private async configureProxy(ports: readonly number[]): Promise<void> {
    const { folder } = this;
    // The workers of nginx are another user's.
    chmodSync(folder, 0o755);
    const authority = await TestAuthority.create(folder);
    const { certFile, keyFile } = await authority.issue('proxy', 'proxy', `IP:${ADDRESSES.muster}`);
    this.caFile = authority.caFile;
    const settings = `events {}
      http {
        access_log off;
        ${TEMP_FOLDERS.map((name) => `${name}_temp_path ${join(folder, name)};`).join(' ')}
        upstream muster { ${ports.map((port) => `server 127.0.0.1:${port};`).join(' ')} }
        server {
          listen 443 ssl;
          ssl_certificate ${certFile};
          ssl_certificate_key ${keyFile};
          location / { proxy_pass http://muster; }
        }
      }`;
    writeFileSync(join(folder, 'nginx.conf'), settings);
  }
}
