import { TestProcess } from './test-process.js';
/**
 * A child process with request and reply over IPC, matched by id. Messages without an id go to `onSaid`. The process
 * can be paused or killed at any time, and then sends no replies.
 */

/** The child's stdout goes here too, because ours may be reserved for a report. */
const STDERR = 2;

export interface IpcProcessOptions {
  /** For error messages. */
  readonly name: string;
  /** The program and its arguments. */
  readonly args: readonly string[];
  /** A command prefix, such as a launcher. */
  readonly before?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly onSaid: (message: object) => void;
}

/** `error` and further fields, such as `code`, become the error with which `ask` rejects. */
type Reply = { readonly id: number } & ({ readonly value?: unknown } | { readonly error: string });

interface PendingCall {
  readonly done: (value: unknown) => void;
  readonly failed: (error: Error) => void;
}

export class IpcProcess extends TestProcess {
  private readonly waiting = new Map<number, PendingCall>();
  private readonly name: string;
  private readonly onSaid: (message: object) => void;
  private lastId = 0;

  private constructor({ name, args, before = [], env = {}, onSaid }: IpcProcessOptions) {
    const [program = '', ...rest] = [...before, process.execPath, ...args];
    super(program, rest, {
      stdio: ['ignore', STDERR, 'inherit', 'ipc'],
      env: { ...process.env, NODE_NO_WARNINGS: '1', NODE_OPTIONS: '', ...env },
    });
    this.name = name;
    this.onSaid = onSaid;
    this.child.on('message', (message: object) => this.receive(message));
    this.child.on('error', (error) => this.fail(error));
    this.child.on('exit', () => this.fail(new Error(`${name} ended`)));
  }

  static start(options: IpcProcessOptions): IpcProcess {
    return new IpcProcess(options);
  }

  /** Resolves with the answer; rejects when that is an error, or when the process ends before it. */
  ask(question: object): Promise<unknown> {
    return new Promise((done, failed) => {
      if (!this.isRunning) return failed(new Error(`${this.name} has ended`));
      this.lastId += 1;
      const id = this.lastId;
      this.waiting.set(id, { done, failed });
      this.child.send({ ...question, id }, (error) => {
        if (error !== null) this.settle(id)?.failed(error);
      });
    });
  }

  private receive(message: object): void {
    if (!('id' in message)) return this.onSaid(message);
    const reply = message as Reply;
    if (!('error' in reply)) this.settle(reply.id)?.done(reply.value);
    else {
      const { id, error, ...more } = reply;
      this.settle(id)?.failed(Object.assign(new Error(error), more));
    }
  }

  private settle(id: number): PendingCall | undefined {
    const waiting = this.waiting.get(id);
    this.waiting.delete(id);
    return waiting;
  }

  private fail(error: Error): void {
    const all = [...this.waiting.values()];
    this.waiting.clear();
    for (const { failed } of all) failed(error);
  }
}
