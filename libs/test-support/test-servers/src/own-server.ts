/** A MariaDB, MongoDB, MySQL, NATS, RabbitMQ or Redis that nobody else uses, so it may be stopped and frozen. */
import { rm } from 'node:fs/promises';
import { freePort, programIn, TestProcess } from '@muster/testing';
import { becomesTrue } from './deadline.js';
import {
  type Command,
  type OwnServerKind,
  SERVER_FOLDERS,
  SERVER_PROGRAMS,
  type ServerCommands,
} from './server-programs.js';
import { folderOfServer } from './unprivileged.js';

const WITHIN_MS = 180_000;

/** Null if its program is installed. */
export function whyNoOwnServer(kind: OwnServerKind): string | null {
  const { program, source } = SERVER_PROGRAMS[kind];
  return programIn(program, process.env, SERVER_FOLDERS) === null ? `no ${program} on the PATH (${source})` : null;
}

export class OwnServer {
  private readonly started: TestProcess[] = [];
  private server: TestProcess | undefined;

  private constructor(
    private readonly kind: OwnServerKind,
    readonly url: string,
    private readonly folder: string,
    private readonly commands: ServerCommands,
  ) {}

  /** `options` are added to the command line of the server. */
  static async start(kind: OwnServerKind, options: readonly string[] = []): Promise<OwnServer> {
    const missing = whyNoOwnServer(kind);
    if (missing !== null) throw new Error(missing);
    const [folder, port] = [await folderOfServer(`muster-${kind}-`, undefined), await freePort()];
    const usual: ServerCommands = await SERVER_PROGRAMS[kind].commands(folder, port);
    const commands: ServerCommands = { ...usual, serve: [...usual.serve, ...options] };
    const own = new OwnServer(kind, `${SERVER_PROGRAMS[kind].scheme}://127.0.0.1:${port}`, folder, commands);
    try {
      if (commands.initialise) await own.run(commands.initialise);
      if (commands.sidecar) own.launch(commands.sidecar);
      await own.restart();
      return own;
    } catch (error) {
      await own.stop();
      throw error;
    }
  }

  get pid(): number {
    if (this.server === undefined) throw new Error(`${this.kind} has not started`);
    return this.server.pid;
  }

  /** Runs `mariadb`, `mysql`, `redis-cli` or `rabbitmqctl` as the administrator, and resolves with its output. */
  async client(...args: string[]): Promise<string> {
    if (this.commands.client === undefined) throw new Error(`${this.kind} has no client here`);
    return this.run([...this.commands.client, ...args]);
  }

  /** Stops the server unless it has ended, and starts it on the same port with the same data. */
  async restart(): Promise<void> {
    await this.server?.stop();
    const server = (this.server = this.launch(this.commands.serve));
    const isReady = async (): Promise<boolean> => server.output.includes(SERVER_PROGRAMS[this.kind].ready);
    if (!(await becomesTrue(isReady, WITHIN_MS, () => server.hasEnded)))
      throw new Error(`${this.kind} does not serve: ${server.report()}`);
  }

  /** Also removes the data. */
  async stop(): Promise<void> {
    await Promise.all(this.started.map((one) => one.kill()));
    await rm(this.folder, { recursive: true, force: true });
  }

  private async run(command: Command): Promise<string> {
    const one = this.launch(command);
    if (!(await one.succeeds(WITHIN_MS))) throw new Error(`${command[0]} failed: ${one.report()}`);
    return one.output;
  }

  private launch([program, ...args]: Command): TestProcess {
    const env = { PATH: process.env['PATH'], HOME: this.folder, LANG: 'C.UTF-8', ...this.commands.env };
    const one = new TestProcess(programIn(program, env, SERVER_FOLDERS) ?? program, args, { cwd: this.folder, env });
    this.started.push(one);
    return one;
  }
}
