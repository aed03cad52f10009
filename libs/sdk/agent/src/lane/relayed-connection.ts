/**
 * Runs a lane as a series of ordinary requests, one at a time, which a gateway relays to one coordinator. Each answer
 * brings what the coordinator has had to say since the previous one. Like a socket, it ends at its first failure.
 */
import { jsonIn, messageOf, systemTimers, type Timer } from '@muster/base';
import type { AgentMessage, LaneRequest } from '@muster/contracts';
import { type Connections, exchange, type HttpAnswer, tlsFault } from '@muster/net';
import { fieldsOf } from '../hooks/guards.js';
import {
  type Connection,
  type ConnectionOptions,
  OPEN_MS_MAX,
  sendable,
  UNSENT_BYTES_MAX,
  whyTokenFails,
} from './lane-connection.js';
import { coordinatorMessageIn } from './read-message.js';

const ANSWER_BYTES_MAX = 256 * 1024;
const MESSAGE_LENGTH_MAX = 300;

export class RelayedConnection implements Connection {
  private readonly ending = new AbortController();
  private readonly openLimit: Timer;
  private sender: Pick<LaneRequest, 'nodeId' | 'incarnation'> | undefined;
  private isWelcomeDue = false;
  private unsent: AgentMessage[] = [];
  private isUnderway = false;

  constructor(
    private readonly options: ConnectionOptions,
    private readonly connections: Connections,
  ) {
    const { timers = systemTimers, hello } = options;
    this.openLimit = timers.wakeAfter(OPEN_MS_MAX, () => this.close(`no welcome within ${OPEN_MS_MAX} ms`));
    this.send(hello);
  }

  send(message: AgentMessage): boolean {
    if (this.ending.signal.aborted || Buffer.byteLength(JSON.stringify(this.unsent)) > UNSENT_BYTES_MAX) return false;
    if (message.kind === 'hello') {
      this.sender = { nodeId: message.nodeId, incarnation: message.incarnation };
      this.isWelcomeDue = true;
    } else this.unsent.push(message);
    this.post();
    return true;
  }

  close(reason: string): void {
    if (this.ending.signal.aborted) return;
    this.ending.abort();
    this.openLimit.cancel();
    this.options.onEnd(reason);
  }

  private post(): void {
    if (this.isUnderway || this.ending.signal.aborted || (this.unsent.length === 0 && !this.isWelcomeDue)) return;
    const { url, wire, token, tls } = this.options;
    const body = JSON.stringify({ ...this.sender, isFirst: this.isWelcomeDue, messages: this.unsent });
    [this.isUnderway, this.isWelcomeDue, this.unsent] = [true, false, []];
    exchange(new URL(wire.path.slice(1), url), {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
      token: sendable(token),
      tls,
      signal: this.ending.signal,
      bytesMax: ANSWER_BYTES_MAX,
      keepAlive: this.connections,
    }).then(
      (answer) => this.take(answer),
      (error: unknown) => this.fail(tlsFault(error), messageOf(error)),
    );
  }

  private take({ status, text }: HttpAnswer): void {
    const { messages, message } = fieldsOf(jsonIn(text));
    if (status !== 200 || !Array.isArray(messages)) {
      const said =
        typeof message === 'string' ? `: ${message.slice(0, MESSAGE_LENGTH_MAX).replaceAll(/\p{C}/gu, ' ')}` : '';
      const reason = `it answers ${status}${said}`;
      const refusal = status === 401 ? whyTokenFails(this.options.token) : status === 403 ? reason : null;
      return this.fail(refusal, reason);
    }
    for (const json of messages) {
      if (this.ending.signal.aborted) return;
      const read = coordinatorMessageIn(json);
      if (read?.kind === 'welcome') this.openLimit.cancel();
      if (read === null) this.options.onUnread();
      else this.options.onMessage(read);
    }
    this.isUnderway = false;
    this.post();
  }

  /** `refusal` says what the user has to change. It is null for a failure that may be temporary. */
  private fail(refusal: string | null, reason: string): void {
    if (refusal !== null && !this.ending.signal.aborted) this.options.onRefused?.(refusal);
    this.close(refusal ?? reason);
  }
}
