/** Runs the program of a row without and with the preload, in the same folder and on the same ports. */
import { randomUUID } from 'node:crypto';
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { eventually, freePort, TestProcess } from '@muster/testing';
import { FakeCoordinator } from '../../testing/fake-coordinator.js';
import { SCRATCH } from '../../testing/programs.js';
import type { Row, Step } from './rows/row.js';

export interface Setup {
  readonly node: string;
  readonly preload: () => string;
  /** Programs find their packages from this folder. By default they use the packages of the workspace. */
  readonly home?: string;
}

const KIT = '{ HOST, PORT, SPARE_PORT, ORIGIN, once, say, sayError, ready, done, block, listen, act, serve }';

export function testRows(rows: readonly Row[], setup: Setup): void {
  for (const row of rows) {
    const missing = listVariables(row).find((name) => !process.env[name]);
    if (missing === undefined) test.concurrent(row.title, () => compare(row, setup));
    else test.todo(`${row.title} (set ${missing} to run it)`);
  }
}

const listVariables = ({ server, library }: Row): string[] => [server ?? [], library ?? []].flat();

async function compare(row: Row, { node, preload, home = SCRATCH }: Setup): Promise<void> {
  const { main = 'main.cjs', args = [], bare: wanted } = row;
  const coordinator = await FakeCoordinator.start();
  const folder = writeProgram(row, main, home);
  const port = await freePort();
  const env = {
    PATH: process.env['PATH'],
    PORT: String(port),
    SPARE_PORT: String(await freePort()),
    MUSTER_URL: row.agent === 'cannot-join' ? `http://127.0.0.1:${await freePort()}` : coordinator.url,
    ...Object.fromEntries(listVariables(row).map((name) => [name, process.env[name]])),
    ...row.env,
  };
  const rights = row.readsOnlyItsFiles ? [`${folder}/*`, preload()].map((path) => `--allow-fs-read=${path}`) : [];
  const run = (option: string, cluster?: FakeCoordinator) => {
    const NODE_OPTIONS = `${row.env?.['NODE_OPTIONS'] ?? ''} ${option}`;
    const options = { cwd: folder, env: { ...env, NODE_OPTIONS, UNIQUE: `differential-${randomUUID()}` } };
    return new Run(new TestProcess(node, [...args, ...rights, main], options), folder, port, cluster).outcome(row);
  };
  try {
    const bare = await run('');
    expect({ ...bare, statuses: bare.answers.map(statusOf) }).toMatchObject({
      end: wanted.end ?? 0,
      statuses: wanted.statuses ?? [],
      stdout: matching(wanted.stdout ?? ''),
      stderr: matching(wanted.stderr ?? /^$/),
    });
    expect(await run(`--require ${preload()}`, coordinator)).toEqual(bare);
  } finally {
    await coordinator.close();
    rmSync(folder, { recursive: true });
  }
}

const matching = (text: string | RegExp): unknown =>
  typeof text === 'string' ? expect.stringContaining(text) : expect.stringMatching(text);
const statusOf = (answer: string): number => Number(answer.split(' ')[1] ?? 0);

function expectStartLine(stderr: string, part: string): void {
  expect(/^muster: .*/m.exec(stderr)?.[0]).toContain(part);
}

function expectFileCount(folder: string, count: number): void {
  expect(readdirSync(folder)).toHaveLength(count);
}

function writeProgram({ source, files }: Row, main: string, home: string): string {
  mkdirSync(home, { recursive: true });
  const folder = mkdtempSync(join(home, 'differential-'));
  const head = main.endsWith('.mjs') ? `import ${KIT} from './kit.cjs';` : `const ${KIT} = require('./kit.cjs');`;
  const manifest = JSON.stringify({ name: 'till', scripts: { start: `node ${main}` } });
  copyFileSync(new URL('kit.cjs', import.meta.url), join(folder, 'kit.cjs'));
  for (const [name, text] of Object.entries({ 'package.json': manifest, [main]: `${head}\n${source}`, ...files }))
    writeFileSync(join(folder, name), text);
  return folder;
}

class Run {
  private stdout = '';
  private stderr = '';
  private readonly answers: string[] = [];

  constructor(
    private readonly program: TestProcess,
    private readonly folder: string,
    private readonly port: number,
    /** There is no coordinator in the run without the preload. */
    private readonly coordinator: FakeCoordinator | undefined,
  ) {
    program.child.stdout?.on('data', (text: string) => (this.stdout += text));
    program.child.stderr?.on('data', (text: string) => (this.stderr += text));
  }

  async outcome({ agent = 'joins', steps = [], startLine, writes }: Row) {
    const { program, coordinator, folder, answers } = this;
    try {
      if (agent !== 'reports-failed-start') await this.start(agent);
      for (const step of steps) await this.take(step);
      writeFileSync(join(folder, 'done.cue'), '');
      await this.waitFor('its end', () => program.hasEnded);
      if (agent === 'reports-failed-start' && coordinator !== undefined)
        await eventually(
          'the report of its failed start',
          () => coordinator.exits,
          (exits) => exits.length > 0,
        );
      if (startLine !== undefined && coordinator !== undefined) expectStartLine(this.stderr, startLine);
      if (writes !== undefined) expectFileCount(join(folder, writes.folder), writes.count);
      return {
        end: program.child.signalCode ?? program.child.exitCode,
        answers,
        stdout: comparable(this.stdout),
        stderr: comparable(this.stderr.replaceAll(/^muster: .*\n/gm, '')),
      };
    } finally {
      await program.kill();
      for (const cue of ['joined.cue', 'done.cue']) rmSync(join(folder, cue), { force: true });
      if (writes !== undefined) rmSync(join(folder, writes.folder), { recursive: true, force: true });
    }
  }

  private async start(agent: Row['agent']): Promise<void> {
    await this.take({ output: 'ready\n' });
    const line = agent === 'joins' ? /^muster: \S+ joined /m : /^muster: .*(?:cannot join|not joining)/m;
    if (this.coordinator !== undefined) await this.waitFor(String(line), () => line.test(this.stderr));
    if (agent === 'joins') await this.take({ beat: () => true });
    writeFileSync(join(this.folder, 'joined.cue'), '');
    await this.take({ output: 'running\n' });
  }

  private async take(step: Step): Promise<void> {
    if ('request' in step) this.answers.push(await this.ask(step.request, step.body));
    else if ('signal' in step) this.program.signal(step.signal);
    else if ('output' in step) await this.waitFor(step.output, () => this.stdout.includes(step.output));
    else {
      const from = step.isAfterward ? this.coordinator?.beats.length : 0;
      await this.waitFor(String(step.beat), () => this.coordinator?.beats.slice(from).some(step.beat) ?? true);
    }
  }

  /** Returns the bytes of the answer. An HTTP client would hide the order of headers, chunks and a broken end. */
  private async ask(request: string, body = ''): Promise<string> {
    let answer = '';
    const socket = connect(this.port, '127.0.0.1').setEncoding('latin1');
    socket.on('data', (text: string) => (answer += text)).on('error', () => undefined);
    const content = body && `content-type: application/json\r\ncontent-length: ${Buffer.byteLength(body)}\r\n`;
    socket.write(`${request} HTTP/1.1\r\nhost: till\r\nconnection: close\r\n${content}\r\n${body}`);
    await eventually(
      `the end of ${request}`,
      () => answer,
      () => socket.closed,
    );
    return answer.replace(/^(date:) .*/im, '$1');
  }

  /** Waits until `holds` is true, and fails at once if the program ends first. */
  private async waitFor(claim: string, holds: () => boolean): Promise<void> {
    const { program } = this;
    const what = `${claim.trim()}, ${this.coordinator === undefined ? 'without' : 'with'} the preload`;
    await eventually(
      what,
      () => [program.report(), JSON.stringify(this.coordinator?.beats.at(-1)?.results)],
      () => holds() || program.hasEnded,
    );
    if (!holds()) throw new Error(`the program ended before ${what}: ${program.report()}\n${this.stderr}`);
  }
}

/**
 * Removes what may differ between two runs: stack frames, where the agent's wrappers may appear, Node's count of folded
 * frames, and the process id in each warning.
 */
const comparable = (output: string): string =>
  output
    .replaceAll(/\n +\.{3} \d+ lines matching cause stack trace \.{3}/g, '')
    .replaceAll(/(?:\n +at .*?(?=(?: \{)?$))+/gm, '\n    at …')
    .replaceAll(/^\(node:\d+\)/gm, '(node)');
