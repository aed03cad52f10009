/** One message of NestJS on its way to one instance, over a connection that is shared by all messages to it. */
import type { AttemptResult, Doubt, Running } from '../call/carrier.js';
import { cutOff } from '../call/refusals.js';

export interface MessageAnswer {
  readonly err?: unknown;
  readonly response?: unknown;
  readonly isDisposed?: boolean;
}
export type OnAnswer = (answer: MessageAnswer) => void;

/** The parts of NestJS' own client for TCP that are used here. */
export interface MessageClient {
  connect(): Promise<unknown>;
  close(): unknown;
  publish(packet: object, onAnswer: OnAnswer): () => void;
  dispatchEvent(packet: object): Promise<unknown>;
}

/** Sends the message and returns a function that stops listening for answers. */
export type Deliver = (client: MessageClient, onAnswer: OnAnswer) => () => void;

export interface MessageAttemptOptions {
  readonly nodeId: string;
  readonly client: MessageClient;
  readonly deliver: Deliver;
  /** Called for each answer of the instance. */
  readonly onAnswer: OnAnswer;
  readonly onHead: () => void;
}

/** After this time another instance is tried. Milliseconds. */
const CONNECT_MS_MAX = 2000;
/** The error that NestJS' client gives all pending messages when the connection is lost. */
const LOST = 'Connection closed';

export class MessageAttempt implements Running<true> {
  readonly result: Promise<AttemptResult<true>>;
  wasSent = false;
  streamEnd: Promise<void> | null = null;
  private endStream = (): void => {};
  private answerCount = 0;
  private settle: (result: AttemptResult<true>) => void = () => {};
  private state: 'running' | 'answered' | 'over' = 'running';
  private forget = (): void => {};

  constructor(private readonly options: MessageAttemptOptions) {
    this.result = new Promise((resolve) => {
      this.settle = resolve;
    });
    const { client } = options;
    const limit = setTimeout(() => {
      client.close();
      this.failed(`no connection within ${CONNECT_MS_MAX} ms`);
    }, CONNECT_MS_MAX);
    client
      .connect()
      .then(
        () => this.connected(),
        (error: unknown) => this.failed((error as Error).message),
      )
      .finally(() => clearTimeout(limit));
  }

  callOff({ isFault, fault }: Doubt): void {
    if (this.state !== 'running') return;
    this.end();
    this.settle({ kind: 'called-off', wasSent: this.wasSent, isFault, fault });
  }

  progress(): number {
    return this.answerCount;
  }

  cut(fault: string): void {
    const hasAnswered = this.state === 'answered';
    this.failed(fault);
    this.end();
    if (hasAnswered) this.options.onAnswer({ err: cutOff(this.options.nodeId, fault) });
  }

  /** Stops listening for answers. */
  end(): void {
    this.state = 'over';
    this.endStream();
    this.forget();
  }

  private connected(): void {
    if (this.state !== 'running') return;
    this.wasSent = true;
    const { client, deliver } = this.options;
    this.forget = deliver(client, (answer) => this.receive(answer));
  }

  private receive(answer: MessageAnswer): void {
    if (this.state === 'over') return;
    if (this.state === 'running') {
      if (answer.err instanceof Error && answer.err.message === LOST) return this.failed('the connection was lost');
      this.state = 'answered';
      this.streamEnd = new Promise((resolve) => (this.endStream = resolve));
      this.options.onHead();
      this.settle({ kind: 'answered', answer: true });
    }
    this.answerCount += 1;
    if (answer.isDisposed === true || answer.err !== undefined) this.endStream();
    this.options.onAnswer(answer);
  }

  private failed(fault: string): void {
    if (this.state !== 'running') return;
    this.state = 'over';
    this.settle({ kind: 'failed', wasSent: this.wasSent, fault });
  }
}
