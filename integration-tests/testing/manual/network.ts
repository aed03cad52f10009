/** Machines on one switch, each with its own network, processes, host name and home folder. Needs Linux and root. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestProcess, until } from '@muster/testing';
import { Machine, WAIT_MS } from './machine.js';

/** Writes every packet that passes the switch to a file. */
const CAPTURE = `
import socket, sys
cable = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
with open(sys.argv[1], 'wb', buffering=0) as file:
    print('up', flush=True)
    while True: file.write(cable.recv(65535))`;

async function up(command: string, args: readonly string[]): Promise<TestProcess> {
  const started = new TestProcess(command, args);
  await until(`${command} to start`, () => started.output.includes('up\n') || started.hasEnded, WAIT_MS);
  if (started.hasEnded) throw new Error(`${command} needs root: ${started.report()}`);
  return started;
}

const inNetwork = ({ pid }: TestProcess, script: string): void =>
  void execFileSync('nsenter', ['--target', String(pid), '--net', 'sh', '-ec', script]);

export class Network {
  private readonly machines: TestProcess[] = [];

  private constructor(
    private readonly folder: string,
    private readonly hub: TestProcess,
  ) {}

  /** `names` holds the host names of each address. */
  static async create(folder: string, names: Readonly<Record<string, string>>): Promise<Network> {
    const lines = Object.entries(names).map(([address, hosts]) => `${address} ${hosts}\n`);
    writeFileSync(join(folder, 'hosts'), lines.join('') + readFileSync('/etc/hosts', 'utf8'));
    const hub = await up('unshare', ['--net', 'python3', '-c', CAPTURE, join(folder, 'packets')]);
    inNetwork(hub, 'ip link add switch type bridge; ip link set switch up');
    return new Network(folder, hub);
  }

  get packets(): Buffer {
    return readFileSync(join(this.folder, 'packets'));
  }

  async add(name: string, address: string, env: Readonly<Record<string, string>> = {}): Promise<Machine> {
    const home = join(this.folder, name);
    mkdirSync(home);
    const boot = `mount --bind "$0" /etc/hosts; hostname ${name}; echo up; sleep infinity & wait`;
    const apart = ['--net', '--uts', '--pid', '--fork', '--mount-proc', '--kill-child'];
    const init = await up('unshare', [...apart, 'bash', '-ec', boot, join(this.folder, 'hosts')]);
    const port = `port${this.machines.push(init)}`;
    inNetwork(this.hub, `ip link add ${port} type veth peer name eth0 netns ${init.pid}`);
    inNetwork(this.hub, `ip link set ${port} master switch up`);
    inNetwork(init, `ip link set lo up; ip addr add ${address}/24 dev eth0; ip link set eth0 up`);
    return new Machine(init, home, env);
  }

  async close(): Promise<void> {
    await Promise.all([...this.machines, this.hub].map((running) => running.kill()));
  }
}
