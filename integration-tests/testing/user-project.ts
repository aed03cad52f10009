/** A folder of somebody who has never seen the checkout. */
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { launch } from '@muster/testing';

const INSTALL = ['install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error'];

export interface Started {
  readonly output: () => string;
  readonly hasEnded: () => boolean;
  /** Signals the process and its children, and waits for their end. */
  readonly stop: (signal: NodeJS.Signals) => Promise<void>;
}

export class UserProject {
  /** `node`: the Node that comes first on this user's PATH. */
  constructor(
    readonly folder: string,
    private readonly node = process.execPath,
  ) {
    mkdirSync(folder, { recursive: true });
  }

  /** The same folder under another Node. */
  on(node: string): UserProject {
    return new UserProject(this.folder, node);
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.folder, file), text);
  }

  async install(...packages: string[]): Promise<this> {
    this.write('package.json', '{"name":"somebody","private":true}');
    await this.run('npm', ...INSTALL, ...packages);
    return this;
  }

  /** Resolves with all that it printed, and rejects with it unless the exit code is 0. */
  async run(command: string, ...args: string[]): Promise<string> {
    const { stdout, stderr } = await promisify(execFile)(command, args, this.shell()).catch(
      (error: Error & { stdout: string }) => Promise.reject(new Error(error.message + error.stdout)),
    );
    return stdout + stderr;
  }

  start(command: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Started {
    const child = launch(command, args, { ...this.shell(env), detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()));
    const closed = new Promise((resolve) => child.once('close', resolve));
    const hasEnded = (): boolean => child.exitCode !== null || child.signalCode !== null;
    const stop = async (signal: NodeJS.Signals): Promise<void> => {
      if (child.pid !== undefined && !hasEnded()) process.kill(-child.pid, signal);
      await closed;
    };
    return { output: () => output, hasEnded, stop };
  }

  private shell(more: NodeJS.ProcessEnv = {}): { cwd: string; env: NodeJS.ProcessEnv } {
    const { HOME, PATH, NODE_EXTRA_CA_CERTS } = process.env;
    const path = [dirname(this.node), PATH].join(delimiter);
    return { cwd: this.folder, env: { HOME, NODE_EXTRA_CA_CERTS, PATH: path, NO_COLOR: '1', ...more } };
  }
}
