/** `muster peer`: runs a peer in a thread of this process, and shows what it says. */
import { existsSync, readFileSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { jsonIn, messageOf, savedText } from '@muster/base';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { formatClock } from '../../terminal/layout.js';
import { peersFolder, removePeer, writePeer } from './peer-files.js';

export interface PeerOptions {
  readonly name: string;
  readonly port: number;
  readonly host: string;
  readonly advertise?: string;
  readonly join: readonly string[];
  readonly tags: readonly string[];
  readonly keyringFile?: string;
  readonly checkMs: number;
  readonly downMs: number;
  readonly data?: string;
  readonly json: boolean;
}

type WorkerMessage =
  | { readonly kind: 'ready'; readonly url: string }
  | { readonly kind: 'failed'; readonly isUsage: boolean; readonly reason: string }
  | { readonly kind: 'said'; readonly what: string; readonly sentence: string };

/** The default port of serf agents. */
const SERF_PORT = 7946;
/** The program of a peer: in a bundle beside this one, else where it was compiled. */
const [BUNDLED, COMPILED] = [
  './peer-worker.js',
  '../../../../../libs/adapters/gossip-node/dist/peer/worker-entry.js',
].map((path) => new URL(path, import.meta.url));

export async function runPeer(context: CliContext, options: PeerOptions): Promise<ExitCode> {
  const { terminal, stopRequested } = context;
  const { name, port, host, checkMs, downMs, json } = options;
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/.test(name))
    throw new CliError(
      EXIT.usage,
      `'${name}' is not a valid peer name: use up to 128 letters, digits, dots and hyphens`,
    );
  const worker = startWorker({
    name,
    port,
    host,
    advertiseHost: options.advertise ?? null,
    seeds: options.join.map(addressOf),
    tags: Object.fromEntries(options.tags.map(tagOf)),
    keys: options.keyringFile === undefined ? [] : readKeyring(options.keyringFile),
    checkMs,
    downMs,
  });
  const folder = peersFolder(context.cwd, options.data);
  const ended = new Promise<void>((resolve, reject) => {
    worker.once('exit', () => resolve());
    worker.once('error', reject);
    worker.on('message', (message: WorkerMessage) => {
      if (message.kind === 'ready') return writePeer(folder, name, message.url);
      if (message.kind === 'failed') return reject(refusal(message, options));
      const unixMs = context.nowUnixMs();
      const facts = {
        time: new Date(unixMs).toISOString(),
        nodeId: name,
        event: message.what,
        message: message.sentence,
      };
      terminal.print(
        json ? JSON.stringify(facts) : `${terminal.colours.dim(formatClock(unixMs))}  ${message.sentence}`,
      );
    });
  });
  const leave = (): void => worker.postMessage('leave');
  if (stopRequested.aborted) leave();
  stopRequested.addEventListener('abort', leave, { once: true });
  await ended;
  removePeer(folder, name);
  return EXIT.ok;
}

function startWorker(workerData: object): Worker {
  const program = [BUNDLED, COMPILED].find((url) => url !== undefined && existsSync(url));
  if (program === undefined)
    throw new CliError(EXIT.failed, 'the program of peers is not there; is this installation complete?');
  // Explicit `execArgv` keeps preloaded modules, such as the parent guard, out of the worker.
  return new Worker(program, { workerData, execArgv: ['--enable-source-maps'] });
}

function refusal(
  { isUsage, reason }: Extract<WorkerMessage, { kind: 'failed' }>,
  { host, port }: PeerOptions,
): CliError {
  if (isUsage) return new CliError(EXIT.usage, reason);
  return new CliError(EXIT.failed, `cannot listen on ${host}, port ${port}: ${reason}; give another --port`);
}

function addressOf(text: string): { readonly host: string; readonly port: number } {
  const [, six, name, port = String(SERF_PORT)] = /^(?:\[([^\]]+)\]|([^:\s]+))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const host = six ?? name;
  if (host !== undefined && Number(port) > 0 && Number(port) <= 65_535) return { host, port: Number(port) };
  throw new CliError(EXIT.usage, `cannot join '${text}': give an address and a port, such as 127.0.0.1:8001`);
}

function tagOf(text: string): readonly [name: string, value: string] {
  const at = text.indexOf('=');
  if (at > 0) return [text.slice(0, at), text.slice(at + 1)];
  throw new CliError(EXIT.usage, `'${text}' is not a tag: give a name and a value, such as role=web`);
}

/** A JSON list of keys, as serf keeps it, or one key a line. */
function readKeyring(file: string): string[] {
  let keys: unknown;
  try {
    const text = savedText(readFileSync(file)).trim();
    // The errors of `JSON.parse` would quote the keys.
    keys = text.startsWith('[') ? jsonIn(text) : text.split(/\s+/).filter((line) => line !== '');
  } catch (error) {
    throw new CliError(EXIT.usage, `cannot read the keys in ${file}: ${messageOf(error)}`, { cause: error });
  }
  if (Array.isArray(keys) && keys.length > 0 && keys.every((key) => typeof key === 'string')) return keys;
  throw new CliError(
    EXIT.usage,
    `${file} holds no list of keys: make one with \`serf keygen\` or \`openssl rand -base64 32\``,
  );
}
