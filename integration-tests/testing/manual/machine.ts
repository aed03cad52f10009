/** A machine at whose terminal somebody types the commands of the manual. */
import { writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { eventually, programIn, TestProcess } from '@muster/testing';
import { allCommands } from './pages.js';

export const WAIT_MS = 180_000;

/** What a reader puts in place of the manual's placeholders. */
type Filling = Readonly<Record<string, string>>;

const WRITTEN = new Set(allCommands().map(({ text }) => text));
/** The commands of the manual that have been typed at any machine. */
export const typed = new Set<string>();

function filled(command: string, filling: Filling): string {
  if (!WRITTEN.has(command)) throw new Error(`the manual does not say: ${command}`);
  typed.add(command);
  return Object.entries(filling).reduce(
    (text, [placeholder, value]) => text.replace(placeholder, () => value),
    command,
  );
}

export class Terminal extends TestProcess {
  async shows(text: string | RegExp): Promise<string> {
    const has = (): boolean => (typeof text === 'string' ? this.output.includes(text) : text.test(this.output));
    await eventually(
      String(text),
      () => this.output,
      () => has() || this.hasEnded,
      WAIT_MS,
    );
    if (!has()) throw new Error(`it ended without ${String(text)}:\n${this.output}`);
    return this.output;
  }

  /** Resolves with the output, and rejects unless the exit code is 0. */
  async result(): Promise<string> {
    if (!(await this.succeeds(WAIT_MS))) throw new Error(`${this.report().split(':')[0]}:\n${this.output}`);
    return this.output.replaceAll('\r', '');
  }

  /** Resolves with the output, whatever the exit code, for commands that report a problem by theirs. */
  async ends(): Promise<string> {
    await this.succeeds(WAIT_MS);
    return this.output;
  }

  press(keys: string): void {
    this.child.stdin?.write(keys);
  }

  async interrupt(): Promise<void> {
    this.press('\u0003');
    await this.succeeds(WAIT_MS);
  }
}

export class Machine {
  /** The folder and the variables of its shell, which last from one command to the next. */
  private readonly state: string;

  constructor(
    private readonly init: TestProcess,
    readonly home: string,
    private readonly env: Readonly<Record<string, string>>,
  ) {
    this.state = join(home, '.shell');
    writeFileSync(this.state, 'cd ~\n');
  }

  /** Types a command of the manual, and waits for its success. */
  types(command: string, filling: Filling = {}): Promise<string> {
    return this.does(filled(command, filling));
  }

  /** Types a command of the manual in a terminal of its own. */
  starts(command: string, filling: Filling = {}): Terminal {
    return this.opens(filled(command, filling));
  }

  /** Types a command of the manual, and answers its question. */
  confirms(command: string, answer = 'y', filling: Filling = {}): Promise<string> {
    const terminal = this.starts(command, filling);
    terminal.press(`${answer}\n`);
    return terminal.result();
  }

  /** Puts a line of the manual into the environment of the machine. */
  sets(line: string, filling: Filling = {}): Promise<string> {
    return this.does(`export ${filled(line, filling)}`);
  }

  /** Like `types`, for what the manual says in words. */
  does(script: string): Promise<string> {
    return this.opens(
      `${script} && { export -p; echo "cd '$PWD'"; } >${this.state}.new && mv ${this.state}{.new,}`,
    ).result();
  }

  /** Like `starts`, for what the manual says in words. */
  opens(script: string): Terminal {
    // Only npm's installations leave the machine's network, because they need the registry.
    const isInstall = script.startsWith('npm install');
    const { NODE_EXTRA_CA_CERTS = '' } = process.env;
    const trust = isInstall ? `NODE_EXTRA_CA_CERTS=${NODE_EXTRA_CA_CERTS} ` : '';
    const spaces = [
      '--mount',
      '--uts',
      `--pid=/proc/${this.init.pid}/ns/pid_for_children`,
      ...(isInstall ? [] : ['--net']),
    ];
    const shell = [
      'script',
      '--quiet',
      '--return',
      '--flush',
      '--command',
      `stty cols 300; . ${this.state}; ${trust}${script}`,
      '--append',
      join(this.home, 'terminal.log'),
    ];
    const args = ['--target', String(this.init.pid), ...spaces, ...shell];
    return new Terminal('nsenter', args, { env: { ...this.baseEnv(), ...this.env }, stdio: 'pipe' });
  }

  /** Nothing of the checkout is on the PATH but its Node. */
  private baseEnv(): NodeJS.ProcessEnv {
    const npm = dirname(programIn('npm', process.env) ?? '');
    const path = [join(this.home, '.npm-global/bin'), dirname(process.execPath), npm, '/usr/sbin', '/usr/bin', '/bin'];
    const registry = Object.entries(process.env).filter(([name]) => /^npm_config_(registry|cafile)$/i.test(name));
    return {
      ...Object.fromEntries(registry),
      HOME: this.home,
      PATH: path.join(delimiter),
      SHELL: '/bin/bash',
      USER: 'ada',
      NO_COLOR: '1',
      NPM_CONFIG_PREFIX: join(this.home, '.npm-global'),
      NPM_CONFIG_USERCONFIG: join(homedir(), '.npmrc'),
      NPM_CONFIG_CACHE: join(homedir(), '.npm'),
      NPM_CONFIG_PROGRESS: 'false',
      NPM_CONFIG_PREFER_OFFLINE: 'true',
      NPM_CONFIG_AUDIT: 'false',
      NPM_CONFIG_UPDATE_NOTIFIER: 'false',
    };
  }
}
