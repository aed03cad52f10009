/** What the connections of amqplib have shown of one broker. */
import { fieldsOf, type Outcome, safely } from '../../hooks/guards.js';
import { memoized } from '../../hooks/memoized.js';
import { addressOf, CallTable } from '../../observe/call-table.js';
import type { Call, CallRule } from '../../observe/call.js';
import { within } from '../../observe/context.js';
import { classIn, classOf, type Failure, failureOf } from '../../observe/failure.js';

/** The errors of a handshake and those of amqplib itself have neither code nor type. */
const MESSAGES = [
  [/^Handshake terminated by server: 403|^Expected ConnectionOpenOk|ACCESS_REFUSED.* refused for user/, 'auth'],
  [/^(?:Heartbeat timeout|connect ETIMEDOUT)$/, 'timeout'],
  [/^(?:Unexpected close|Socket closed abruptly|Connection closed: 320)/, 'connect'],
  [/^Connection closed: (?:506|541)/, 'remote'],
] as const;
const CONNECT: CallRule = { kind: 'connect', failureOf: (error) => failureOfBroker(error) ?? failureOf(error) };
const BLOCKED: Failure = { class: 'overload', code: 'blocked' };
const BLOCKED_EVERY_MS = 500;
/** A program that has not tried to connect for this long would not notice that the broker is back. */
const AWAY_MS = 60_000;

/** Undefined for a mistake of the program, such as a queue that does not exist. */
export function failureOfBroker(error: unknown): Failure | undefined {
  const known = classIn(MESSAGES, String(fieldsOf(error).message)) ?? classOf(error);
  return known === undefined || known === 'bug' ? undefined : failureOf(error, known);
}

export class Broker {
  private connectingCount = 0;
  private failedAtMs = -Infinity;
  /** By connection. */
  private readonly blocks = new Map<object, { readonly timer: NodeJS.Timeout; readonly call: Call | undefined }>();

  constructor(readonly address: string) {}

  isAway(nowMs: number): boolean {
    return this.connectingCount > 0 || nowMs - this.failedAtMs < AWAY_MS;
  }

  begin(rule?: CallRule): Call | undefined {
    return CallTable.current?.begin('amqp', this.address, rule);
  }

  /** A broker that blocks publishers still answers other connections, which is no recovery. */
  answered(call: Call | undefined): void {
    if (this.blocks.size > 0) call?.drop();
    else call?.succeeded();
  }

  connecting(onOpen: (connection: object) => void): Outcome {
    const call = this.begin(CONNECT);
    let isOver = false;
    this.connectingCount += 1;
    // amqplib may call back twice.
    const end = (failedAtMs: number): void => {
      if (isOver) return;
      isOver = true;
      this.connectingCount -= 1;
      this.failedAtMs = failedAtMs;
      call?.drop();
    };
    return {
      succeeded: (connection) => (end(-Infinity), onOpen(connection as object)),
      failed: (error) => (call?.failed(error), end(performance.now())),
      drop: () => end(this.failedAtMs),
    };
  }

  lost(failure: Failure): void {
    this.failedAtMs = performance.now();
    this.begin()?.end(failure);
  }

  /** Wrappers hold further messages back, so the block itself counts as calls that wait and fail. */
  block(connection: object, reason: unknown): void {
    if (this.blocks.has(connection)) return;
    const failure = { ...BLOCKED, error: new Error(`publishers are blocked: ${String(reason)}`) };
    within(undefined, () => {
      const timer = setInterval(() => safely(() => this.begin()?.end(failure)), BLOCKED_EVERY_MS).unref();
      this.blocks.set(connection, { timer, call: this.begin() });
    });
  }

  unblock(connection: object): void {
    const { timer, call } = this.blocks.get(connection) ?? {};
    clearInterval(timer);
    call?.drop();
    this.blocks.delete(connection);
  }
}

const brokerAt = memoized((address) => new Broker(address));

/** `url` is the first argument of `connect`. */
export function brokerOf(url: unknown): Broker {
  const { hostname = '', port, protocol } = fieldsOf(typeof url === 'string' && url !== '' ? new URL(url) : url);
  const usualPort = String(protocol).startsWith('amqps') ? 5671 : 5672;
  return brokerAt(addressOf(String(hostname).replaceAll(/^\[|\]$/g, ''), port || usualPort));
}
