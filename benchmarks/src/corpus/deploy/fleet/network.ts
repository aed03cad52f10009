/** Hosts, virtual IPs and private DNS, as in Kubernetes. This process is the router, in namespaces of its own. */
import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { chmodSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { OwnHost, scratchFolder, until } from '@muster/test-cluster';
import { TestProcess } from '@muster/testing';
import type { Repair } from '../deployment.js';

export const NAMESPACE = 'shop';
const DOMAIN = `${NAMESPACE}.svc.cluster.local`;
const DNS_IP = '10.96.0.10';
const START_MS_MAX = 30_000;

export interface Daemon {
  readonly address: string;
  readonly signal: (name: NodeJS.Signals) => void;
  readonly halt: () => Promise<Repair>;
}

export class Network {
  readonly folder = scratchFolder('fleet');
  private readonly endpoints = new Map<string, readonly string[]>();
  private readonly names = new Map<string, string>();
  private hostCount = 0;
  private dns: Daemon | undefined;

  /** Nothing needs to be stopped, because the namespaces end with this process. */
  static async start(): Promise<Network> {
    if (process.pid !== 1) throw new Error('The fleet changes the network, so it starts only through runIsolated.');
    const network = new Network();
    // The servers give up root.
    chmodSync(network.folder, 0o755);
    // Virtual IPs also lead to servers on the router's loopback.
    execFileSync('sysctl', ['-qw', 'net.ipv4.conf.all.route_localnet=1']);
    const resolver = [`nameserver ${DNS_IP}`, `search ${DOMAIN} svc.cluster.local cluster.local`, 'options ndots:5'];
    execFileSync('mount', ['--bind', network.file('resolv.conf', resolver), '/etc/resolv.conf']);
    const options = ['--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts', '--local=/#/'];
    network.dns = await network.run(53, ['dnsmasq', ...options, `--addn-hosts=${network.file('hosts', [])}`]);
    network.routeDns();
    return network;
  }

  file(name: string, lines: readonly string[]): string {
    writeFileSync(join(this.folder, name), `${lines.join('\n')}\n`);
    return join(this.folder, name);
  }

  addHost(): Promise<OwnHost> {
    return OwnHost.start(++this.hostCount);
  }

  /** By default on a new host. Resolves when the port is open. */
  async run(port: number, command: readonly string[], host?: OwnHost): Promise<Daemon> {
    const { address, before } = host ?? (await this.addHost());
    const [program = '', ...args] = [...before, ...command];
    const accepts = (): Promise<unknown> => {
      const socket = connect(port, address);
      return once(socket, 'connect').finally(() => socket.destroy());
    };
    let running: TestProcess;
    const start = async (): Promise<void> => {
      running = new TestProcess(program, args, { cwd: this.folder });
      await until(`${command[0]} to listen`, START_MS_MAX, async () => running.hasEnded || accepts(), 50);
      if (running.hasEnded) throw new Error(`${command[0]} ended at its start: ${running.report()}`);
    };
    await start();
    return { address, signal: (name) => running.signal(name), halt: () => running.kill().then(() => start) };
  }

  /** A name without a dot is in the fleet's namespace. */
  name(name: string, ip: string): void {
    this.names.set(name, ip);
    this.file(
      'hosts',
      [...this.names].map(([one, at]) => `${at} ${one.includes('.') ? one : `${one}.${DOMAIN}`}`),
    );
    this.dns?.signal('SIGHUP');
  }

  /** Each `HOST:PORT`, by name and by IP, of the names that begin so. */
  placesOf(prefix: string, port: number): string[] {
    return [...this.names]
      .filter(([name]) => name.startsWith(prefix))
      .flat()
      .map((host) => `${host}:${port}`);
  }

  /** Creates or updates a Service. Returns each `HOST:PORT` under which it is reached. */
  expose(names: readonly string[], port: number, endpoints: readonly string[], subnet = '10.96.1'): string[] {
    const ip = this.names.get(names[0] ?? '') ?? `${subnet}.${this.names.size + 1}`;
    for (const name of names) this.name(name, ip);
    this.route(ip, port, endpoints);
    return [...names, ip].map((host) => `${host}:${port}`);
  }

  /** As kube-proxy does: each connection goes to a random endpoint, and keeps its source address. */
  route(ip: string, port: number, endpoints: readonly string[], protocol = 'tcp'): void {
    this.endpoints.set(`-d ${ip} -p ${protocol} --dport ${port}`, endpoints);
    const rules = [...this.endpoints].flatMap(([match, all]) =>
      all.map(
        (to, at) =>
          `-A SERVICES ${match} -m statistic --mode random --probability ${1 / (all.length - at)} -j DNAT --to ${to}`,
      ),
    );
    const table = ['*nat', ':SERVICES -', '-A PREROUTING -j SERVICES', '-A OUTPUT -j SERVICES', ...rules, 'COMMIT\n'];
    execFileSync('iptables-restore', { input: table.join('\n') });
  }

  /** Adds rules to the router's firewall. */
  filter(...rules: readonly string[]): Repair {
    const apply = (action: string): void =>
      rules.forEach((rule) => execFileSync('iptables', [action, ...rule.split(' ')]));
    apply('-A');
    return () => apply('-D');
  }

  /** Answers each query with SERVFAIL, for which dnsmasq has no setting. */
  async failDns(): Promise<Repair> {
    const socket = createSocket('udp4', (query, { port, address }) => {
      query.writeUInt16BE(0x8182, 2);
      socket.send(query, port, address);
    });
    await once(socket.bind(53, '127.0.0.1'), 'listening');
    this.routeDns('127.0.0.1');
    return () => (this.routeDns(), socket.close());
  }

  private routeDns(to = this.dns?.address): void {
    this.route(DNS_IP, 53, [`${to}:53`], 'udp');
  }
}
