/** What a cluster says of an application: its webhooks, or without a receiver the changes of `/cluster/problems`. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterProblems, ClusterStatus, Notification, Problem } from '@muster/contracts';
import type { Inbox } from '@muster/testing';
import { printLine } from '../../progress.js';
import { identityOf, type Message } from '../score/messages.js';

const EVERY_MS = 250;
const ANSWER_MS_MAX = 5000;
/** The default of `notify.waitMs`. */
const NOTIFY_WAIT_MS = 5000;

interface WatchOptions {
  readonly url: string;
  readonly token?: string | undefined;
  readonly inbox: Inbox | null;
  readonly onMessage: (message: Message) => void;
  readonly signal?: AbortSignal;
}

export const printMessage = ({ atUnixMs, text }: Message): void =>
  printLine(`${new Date(atUnixMs).toISOString()} ${text}\n`);

const textOf = ({ severity, key, title, reason, affected = [], advice }: Problem): string =>
  [
    `${severity} (${key}): ${title}`,
    reason,
    ...affected.map(
      ({ name, evidence, effect, detail }) =>
        `Affected: ${name}: ${[evidence, effect, detail].filter(Boolean).join('; ')}`,
    ),
    advice,
  ].join('\n');

export class Watch {
  /** Since `reset`. */
  messages: Message[] = [];
  /** The first title of each problem that was listed since `reset`, however briefly. */
  readonly listed = new Map<string, string>();
  open: readonly Problem[] = [];
  private foreign = new Set<string>();
  private sinceUnixMs = Date.now();

  private constructor(private readonly options: WatchOptions) {}

  /** Problems that are open by now are not the application's, and are ignored. */
  static async start(options: WatchOptions): Promise<Watch> {
    const watch = new Watch(options);
    watch.foreign = new Set((await watch.problems()).map(identityOf));
    if (options.inbox !== null)
      options.inbox.answer = (response, { text, atUnixMs }) => {
        response.end('ok');
        if (text !== '') watch.keep({ ...(JSON.parse(text) as Notification).data, atUnixMs });
      };
    return watch;
  }

  reset(): void {
    this.messages = [];
    this.listed.clear();
    this.sinceUnixMs = Date.now();
  }

  /** No problem is open, and no closing is still to be sent. */
  get isCalm(): boolean {
    const last = new Map(this.messages.flatMap(({ problems }) => problems).map(({ key, change }) => [key, change]));
    return (
      this.open.length === 0 && (this.options.inbox === null || [...last.values()].every((one) => one === 'closed'))
    );
  }

  async read(path: string): Promise<string> {
    const { url, token } = this.options;
    const headers: Record<string, string> = token ? { authorization: `Bearer ${token}` } : {};
    const answer = await fetch(`${url}/cluster/${path}`, { headers, signal: AbortSignal.timeout(ANSWER_MS_MAX) });
    if (!answer.ok) throw new Error(`GET /cluster/${path} answered ${answer.status}: ${await answer.text()}`);
    return answer.text();
  }

  async areHealthy(nodeIds: readonly string[]): Promise<boolean> {
    const { membership } = JSON.parse(await this.read('status')) as ClusterStatus;
    return nodeIds.every((nodeId) => membership[nodeId]?.status === 'HEALTHY');
  }

  /** Follows the problems until the condition holds. False if it does not in time. */
  async within(limitMs: number, holds: () => boolean | Promise<boolean>): Promise<boolean> {
    const endMs = performance.now() + limitMs;
    while (performance.now() < endMs) {
      if (
        await this.poll()
          .then(holds)
          .catch(() => false)
      )
        return true;
      await this.wait(EVERY_MS);
    }
    return false;
  }

  /** Lets time pass. */
  async wait(ms: number): Promise<void> {
    await sleep(ms, undefined, { signal: this.options.signal });
  }

  private async problems(): Promise<Problem[]> {
    const { problems } = JSON.parse(await this.read('problems')) as ClusterProblems;
    return problems.filter((one) => !this.foreign.has(identityOf(one)));
  }

  private async poll(): Promise<void> {
    this.open = await this.problems();
    for (const one of this.open) if (!this.listed.has(identityOf(one))) this.listed.set(identityOf(one), one.title);
    if (this.options.inbox !== null) return;
    const atUnixMs = Date.now();
    const known = this.messages.flatMap(({ problems }) => problems);
    const problems = this.open
      .filter((one) => atUnixMs - Math.max(one.openedAtUnixMs, this.sinceUnixMs) >= NOTIFY_WAIT_MS)
      .filter((one) => !known.some((old) => identityOf(old) === identityOf(one) && old.title === one.title))
      .map((one) => ({ ...one, change: 'listed' }));
    this.keep({ atUnixMs, problems, text: problems.map(textOf).join('\n\n') });
  }

  private keep(message: Message): void {
    const problems = message.problems.filter((one) => !this.foreign.has(identityOf(one)));
    if (problems.length === 0) return;
    this.messages.push({ ...message, problems });
    this.options.onMessage(message);
  }
}
