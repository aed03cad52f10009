/** `muster peers`: starts several peers, kills one, or shows their status. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { getJson } from '../../cluster-client/http-json.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { childEnvironment } from '../../local-cluster/child-environment.js';
import { killExactly } from '../../local-cluster/process-identity.js';
import { programsAt } from '../../local-cluster/programs.js';
import { layOutTable, formatClock } from '../../terminal/layout.js';
import { peersFolder, removePeer, runningPeers } from './peer-files.js';

/** The displayed fields of a peer's `/status` response. */
interface PeerStatus {
  readonly nodeId: string;
  readonly peers: readonly {
    readonly nodeId: string;
    readonly status: 'up' | 'down' | 'left';
    readonly address: string;
    readonly pid: number | null;
    readonly lastHeartbeatTime: string;
  }[];
}

const programs = programsAt();
const HOST = '127.0.0.1';
/** Timeout of a status request to a peer. Milliseconds. */
const ANSWER_MS_MAX = 2000;

export interface PeersUpOptions {
  readonly count: number;
  readonly port: number;
  readonly data?: string;
}

/** `a`, `b`, `c` and so on. */
const nameAt = (index: number): string => String.fromCharCode('a'.charCodeAt(0) + index);

export async function runPeersUp(context: CliContext, options: PeersUpOptions): Promise<ExitCode> {
  const { terminal, stopRequested } = context;
  const folder = peersFolder(context.cwd, options.data);
  const names = Array.from({ length: options.count }, (_, index) => nameAt(index));
  const running = runningPeers(folder).filter(({ name }) => names.includes(name));
  if (running.length > 0) {
    const all = running.map(({ name, pid }) => `${name} (pid ${pid})`).join(', ');
    throw new CliError(
      EXIT.alreadyRunning,
      `${all} run${running.length === 1 ? 's' : ''} here already; \`muster peers kill NAME\` ends one`,
    );
  }
  terminal.print(`Peers ${names.join(', ')} watch each other. Ctrl-C stops them.`);
  const codes = await Promise.all(names.map((name, index) => runOne(context, options, name, index)));
  if (stopRequested.aborted) return EXIT.ok;
  terminal.complain('muster: no peer is left');
  return codes.every((code) => code === 0) ? EXIT.ok : EXIT.failed;
}

/** Runs one peer and resolves with its exit code. */
async function runOne(
  context: CliContext,
  options: PeersUpOptions,
  name: string,
  index: number,
): Promise<number | null> {
  const { terminal, stopRequested } = context;
  const port = options.port + index;
  const others = Array.from({ length: options.count }, (_, at) => `${HOST}:${options.port + at}`).toSpliced(index, 1);
  const join = others.length === 0 ? [] : ['--join', ...others];
  const data = options.data === undefined ? [] : ['--data', options.data];
  const child = spawn(
    process.execPath,
    [...programs.nodeArgs, programs.pathOf('cli'), 'peer', name, '--port', String(port), ...join, ...data, '--json'],
    { cwd: context.cwd, env: childEnvironment(context.env), detached: true, stdio: ['pipe', 'pipe', 'pipe'] },
  );
  const print = (text: string): void =>
    terminal.print(
      `${terminal.colours.dim(formatClock(context.nowUnixMs()))}  ${terminal.colours.bold(name)} | ${text}`,
    );
  createInterface({ input: child.stdout }).on('line', (line) => {
    const { message, event } = JSON.parse(line) as { readonly message: string; readonly event: string };
    // `unreachable` is expected while the other peers are still starting.
    if (event !== 'unreachable') print(message);
  });
  createInterface({ input: child.stderr }).on('line', (line) => terminal.complain(line));
  child.stdin.on('error', () => {});
  const stop = (): boolean => child.kill('SIGTERM');
  stopRequested.addEventListener('abort', stop, { once: true });
  const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals | null];
  stopRequested.removeEventListener('abort', stop);
  if (!stopRequested.aborted && signal !== null) {
    const again = `${terminal.command} peer ${[name, '--port', port, ...join, ...data].join(' ')}`;
    print(`was killed (${signal}). Start it again, in another terminal: ${again}`);
  }
  return code;
}

export interface PeersOptions {
  readonly data?: string;
  readonly json: boolean;
}

export function runPeersKill(context: CliContext, options: PeersOptions & { readonly name: string }): ExitCode {
  const { name, json } = options;
  const folder = peersFolder(context.cwd, options.data);
  const all = runningPeers(folder);
  const peer = all.find((one) => one.name === name);
  if (peer === undefined)
    throw nobody(folder, all.length === 0 ? '' : `; there are ${all.map((one) => one.name).join(', ')}`, name);
  if (!killExactly(peer)) throw new CliError(EXIT.failed, `${name} (pid ${peer.pid}) could not be killed`);
  removePeer(folder, name);
  context.terminal.print(
    json
      ? JSON.stringify({ name, pid: peer.pid })
      : `killed ${name} (pid ${peer.pid}, SIGKILL); \`${context.terminal.command} peers\` shows what the others see`,
  );
  return EXIT.ok;
}

const nobody = (folder: string, others: string, name = ''): CliError =>
  new CliError(
    EXIT.noCluster,
    `no peer${name === '' ? '' : ` called ${name}`} runs here (looked in ${folder})${others}. Start some with \`muster peers up\`.`,
  );

export async function runPeersStatus(context: CliContext, { data, json }: PeersOptions): Promise<ExitCode> {
  const { terminal } = context;
  const folder = peersFolder(context.cwd, data);
  const status = await firstAnswer(runningPeers(folder).map(({ url }) => url));
  if (status === null) throw nobody(folder, '');
  if (json) {
    terminal.print(JSON.stringify(status, null, 2));
    return EXIT.ok;
  }
  const { colours } = terminal;
  const paint: Readonly<Record<'up' | 'down' | 'left', (text: string) => string>> = {
    up: colours.green,
    down: colours.red,
    left: colours.dim,
  };
  const rows = status.peers.map((peer) => [
    peer.nodeId,
    paint[peer.status](peer.status),
    peer.address,
    peer.pid === null ? '–' : String(peer.pid),
    formatClock(Date.parse(peer.lastHeartbeatTime)),
  ]);
  const columns = ['NAME', 'STATUS', 'ADDRESS', 'PID', 'LAST ANSWER'].map((title) => ({ title }));
  const [titles = '', ...lines] = layOutTable(columns, rows);
  terminal.print(colours.dim(titles));
  for (const line of lines) terminal.print(line);
  terminal.print(colours.dim(`as ${status.nodeId} sees it`));
  return EXIT.ok;
}

async function firstAnswer(urls: readonly string[]): Promise<PeerStatus | null> {
  for (const url of urls) {
    try {
      const { status, body } = await getJson(`${url}/status`, ANSWER_MS_MAX);
      if (status === 200) return body as PeerStatus;
    } catch {
      // This peer is frozen or about to exit. Another one may answer.
    }
  }
  return null;
}
