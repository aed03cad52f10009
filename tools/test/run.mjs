/** One run of a test command or `npm run check`: its steps, the servers that they need, and an orderly end at a signal. */
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { findServer, SERVER_ENV, SERVER_KINDS, versionOf } from '@muster/test-servers';
import { PassedTests } from './passed-tests.mjs';
import { root } from './specs.mjs';

export const isCi = !['', '0', 'false', undefined].includes(process.env.CI);
export const NX = join(root, 'node_modules', 'nx', 'dist', 'bin', 'nx.js');
const FIXED_SEED = 20_261_121;
const STOP_GRACE_MS = 10_000;
/** A longer step is a hang, even on a busy machine. */
const STEP_MS_MAX = 60 * 60_000;
const VERSION_MS_MAX = 60_000;

/**
 * Arguments for Node, and variables beside those of the run.
 * @typedef {{ args: string[], env?: Record<string, string | undefined> }} Command
 */

/** A fixed seed makes results depend on the files alone; a random one finds new cases. */
function seedOf(isFixed) {
  const { MUSTER_PROPERTY_SEED: wanted = '' } = process.env;
  if (wanted === '') return isFixed ? FIXED_SEED : randomInt(2 ** 31);
  if (Number.isInteger(Number(wanted))) return Number(wanted);
  throw new Error(`MUSTER_PROPERTY_SEED is '${wanted}', and has to be a whole number, as fast-check prints it`);
}

export class Run {
  /** @type {{ title: string, repeat?: string }[]} */
  failedSteps = [];
  /** @type {import('@muster/test-servers').SearchResult[]} */
  servers = [];
  isInterrupted = false;
  passed = new PassedTests(root);
  #name;
  #groups = new Set();
  #heldCount = 0;
  /** @type {Promise<void> | undefined} */
  #serverSearch;

  /** @param {string} name @param {{ isSeedFixed: boolean, results: string }} options `results` is a folder. */
  constructor(name, { isSeedFixed, results }) {
    this.#name = name;
    this.results = results;
    this.seed = seedOf(isSeedFixed);
    this.env = {
      ...process.env,
      // Steps run side by side, so none may redraw the terminal. Nx would force colours even into a file.
      ...(process.stdout.isTTY ? { TERM: 'dumb', FORCE_COLOR: '1' } : { FORCE_COLOR: '0' }),
      // The targets in nx.json say `node`: it has to be this one, whatever else is on the PATH.
      PATH: [dirname(process.execPath), join(root, 'node_modules', '.bin'), process.env.PATH].join(delimiter),
      NX_DAEMON: 'false',
      NX_TUI: 'false',
      NODE_COMPILE_CACHE: join(root, 'node_modules', '.cache', 'muster', 'test-compile-cache'),
      // Services refuse a variable `MUSTER_…` that names no setting, but ignore `MUSTER_TEST_…`.
      MUSTER_PROPERTY_SEED: undefined,
      MUSTER_TEST_SEED: String(this.seed),
      MUSTER_TEST_PLATFORM: `${process.version} ${process.platform} ${process.arch}`,
    };
    rmSync(results, { recursive: true, force: true });
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => this.#interrupt(signal));
  }

  /** @param {string} text */
  say(text) {
    console.log(`\n[${this.#name} ${process.uptime().toFixed(0)} s] ${text}`);
  }

  /**
   * Runs a step in its own process group, so that its children can be stopped too. Resolves with its success.
   * @param {string} title
   * @param {Command & { repeat?: string, output?: 'live' | 'at-end' | 'on-failure' }} command `repeat` is what to
   *   type to run it alone. `output` says when its output is printed: that of steps side by side must not mix.
   * @returns {Promise<boolean>}
   */
  step(title, { args, env, repeat, output = 'live' }) {
    if (this.isInterrupted) return Promise.resolve(false);
    this.say(title);
    const held = output === 'live' ? undefined : holdOutput(join(this.results, `${++this.#heldCount}.log`));
    const to = held?.descriptor ?? 'inherit';
    const options = { cwd: root, env: { ...this.env, ...env }, stdio: ['ignore', to, to] };
    const child = spawn(process.execPath, args, { ...options, detached: true });
    this.#groups.add(child.pid);
    const limit = setTimeout(() => {
      this.failedSteps.push({ title: `${title} took more than ${STEP_MS_MAX / 60_000} minutes` });
      endGroup(child.pid);
    }, STEP_MS_MAX);
    return new Promise((done) =>
      child.once('close', (code) => {
        clearTimeout(limit);
        this.#groups.delete(child.pid);
        const text = held?.take();
        if (text !== undefined && (code !== 0 || output === 'at-end'))
          this.say(`${code === 0 ? 'passed' : 'FAILED'}: ${title}\n${text}`);
        if (code !== 0) this.failedSteps.push({ title, repeat });
        done(code === 0);
      }),
    );
  }

  /** Finds or starts the servers once, and names them to later steps. @returns {Promise<void>} */
  needServers() {
    return (this.#serverSearch ??= this.#findServers());
  }

  async stopServers() {
    await this.#serverSearch?.catch(() => {});
    await Promise.all(this.servers.flatMap((server) => (server.found ? [server.stop()] : [])));
  }

  async #findServers() {
    const find = (kind) => findServer(kind, { env: process.env, onProgress: (text) => this.say(text) });
    // In CI a missing server fails the run, so a slow start or a failed download gets a second chance.
    const isFinal = (server) => server.found || !isCi || this.isInterrupted;
    this.servers = await Promise.all(
      SERVER_KINDS.map((kind) => find(kind).then((server) => (isFinal(server) ? server : find(kind)))),
    );
    const versions = this.servers.map(async ({ found, kind, url }) =>
      found ? `${kind} ${await versionOf(kind, url, VERSION_MS_MAX)}` : `${kind} none`,
    );
    // Nx keys its cache on this; the addresses change with each run.
    this.env.MUSTER_TEST_SERVERS = (await Promise.all(versions)).join(', ');
    this.say('servers for the tests');
    for (const server of this.servers) this.#use(server);
  }

  #use(server) {
    const name = SERVER_ENV[server.kind];
    delete this.env[name];
    if (!server.found) return console.log(`  ${server.kind}: none`);
    this.env[name] = server.url;
    console.log(`  ${server.kind}: ${server.foundBy}, ${server.detail}`);
    // Report a variable that names an unreachable server, even if another was found.
    for (const reason of server.passedOver.filter((text) => process.env[name] && text.startsWith('environment')))
      console.log(`    passed over ${reason}`);
  }

  #interrupt(signal) {
    if (this.isInterrupted) return;
    this.isInterrupted = true;
    this.say(`${signal}: stopping what was started`);
    for (const group of this.#groups) endGroup(group);
  }
}

/**
 * Works through the items in their order, `count` at a time.
 * @template T @param {T[]} items @param {number} count @param {(item: T) => Promise<unknown>} work
 */
export async function sideBySide(items, count, work) {
  const queue = items.values();
  const worker = async () => {
    for (const item of queue) await work(item);
  };
  await Promise.all(Array.from({ length: count }, worker));
}

/** A file and not a pipe, which a process that outlives its step would keep open. */
function holdOutput(file) {
  mkdirSync(dirname(file), { recursive: true });
  const descriptor = openSync(file, 'w');
  const take = () => {
    closeSync(descriptor);
    return readFileSync(file, 'utf8').trimEnd();
  };
  return { descriptor, take };
}

/** Sends SIGTERM to a process group, and SIGKILL after the grace period. */
function endGroup(group) {
  const send = (signal) => {
    try {
      process.kill(-group, signal);
    } catch {
      // The group has ended in the meantime.
    }
  };
  send('SIGTERM');
  setTimeout(() => send('SIGKILL'), STOP_GRACE_MS).unref();
}
