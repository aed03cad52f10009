/** Real agents of serf and members of ours, all ended after each test. */
import { type ChildProcess, execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { freePort, launch, until } from '@muster/testing';
import { GossipNode, type GossipNodeOptions } from '../src/gossip-node.js';

const run = promisify(execFile);
const isInstalled = spawnSync('serf', ['version']).status === 0;
const isNeeded = isInstalled || process.env['CI'] !== undefined;
if (!isNeeded) test.todo('members of serf: `serf` is not installed');

export const KEY = Buffer.alloc(32, 1).toString('base64');
export const NEXT_KEY = Buffer.alloc(32, 2).toString('base64');

interface SerfMember {
  readonly name: string;
  readonly status: string;
  readonly tags: Readonly<Record<string, string>>;
}

export class Agent {
  private constructor(
    readonly name: string,
    readonly port: number,
    private readonly rpcPort: number,
    private readonly child: ChildProcess,
  ) {}

  static async start(name: string, ...more: readonly string[]): Promise<Agent> {
    const [port, rpcPort] = [await freePort(), await freePort()];
    const args = [`-node=${name}`, `-bind=127.0.0.1:${port}`, `-rpc-addr=127.0.0.1:${rpcPort}`, '-profile=local'];
    const agent = new Agent(name, port, rpcPort, launch('serf', ['agent', ...args, ...more], { stdio: 'ignore' }));
    started.push(agent);
    await until(`${name} to answer`, async () => (await agent.members()).length > 0);
    return agent;
  }

  /** Empty while it does not answer. */
  async members(): Promise<readonly SerfMember[]> {
    const text = await this.do('members', '-format=json').catch(() => '{"members":[]}');
    return (JSON.parse(text) as { readonly members: readonly SerfMember[] }).members;
  }

  /** Resolves with what it prints. */
  async do(command: string, ...args: readonly string[]): Promise<string> {
    return (await run('serf', [command, `-rpc-addr=127.0.0.1:${this.rpcPort}`, ...args])).stdout;
  }

  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }

  async sees(name: string, status: string): Promise<SerfMember> {
    return until(`${this.name} to see ${name} as ${status}`, async () =>
      (await this.members()).find((member) => member.name === name && member.status === status),
    );
  }
}

const started: Agent[] = [];
const nodes: GossipNode[] = [];
afterEach(() => {
  for (const agent of started.splice(0)) agent.signal('SIGKILL');
  for (const node of nodes.splice(0)) node.close();
});

export async function startOurs(
  name: string,
  through: Agent | null,
  more: Partial<GossipNodeOptions> = {},
): Promise<GossipNode> {
  const node = await GossipNode.start({ name, host: '127.0.0.1', port: 0, ...more });
  nodes.push(node);
  if (through !== null) node.join([{ host: '127.0.0.1', port: through.port }]);
  return node;
}

export const sees = (node: GossipNode, name: string, condition: string): Promise<unknown> =>
  until(`ours to see ${name} as ${condition}`, () => node.member(name)?.condition === condition);

export const withSerf = isNeeded ? describe : describe.skip;
