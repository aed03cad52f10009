/** This file reads from heartbeats who sends jobs to each queue or pattern and who takes them, and keeps their accounts. */
import type { Beat, Histogram } from '@muster/contracts';
import { computeDigest, DESTINATION } from '@muster/counting';
import { HALF_LIFE_MS } from '../../policy/index.js';
import { findQueueName, isOverflow } from '../routes.js';
import { WINDOW_MS } from '../window.js';
import { QueueAccount, type Untaken, type Worker } from './queue-account.js';
import { ReplyAccount } from './reply-account.js';

interface Subscriber extends Worker {
  readonly queues: ReadonlyMap<string, QueueAccount>;
  /** Holds the queues from which the process has ever taken a job. */
  readonly taken: Set<QueueAccount>;
}

/** Further queues and patterns get no account. */
export const QUEUES_MAX = 5000;
const SUBSCRIBERS_MAX = 3000;
/** A digest covers the library of a queue, which the name of its handler leaves out. */
const LIBRARIES = ['bullmq', 'bull', 'amqp'];
/** A window holds nine whole seconds, and the one that has begun. */
const COUNTED_MS = WINDOW_MS - 500;
const REVIEW_EVERY_MS = 1000;
const PREFIX = `${DESTINATION}://`;

/** Lists the URLs of the patterns and queues in the `subscriptions` of a heartbeat. */
export const listDestinations = (subscriptions: string): string[] =>
  (subscriptions.match(/.{6}/g) ?? []).map((digest) => PREFIX + digest);

export class Queues {
  untaken: readonly Untaken[] = [];
  /** Holds the URLs of the patterns on which a tenth of the replies has been missing since an onset. */
  unanswered: ReadonlySet<string> = new Set();
  /** Holds the URLs of the patterns that have lost replies, and whose messages are too rare to show a repair yet. */
  betweenLosses: ReadonlySet<string> = new Set();
  private readonly accounts = new Map<string, QueueAccount>();
  private readonly subscribers = new Map<string, Subscriber>();
  /** Holds the queues to which jobs have been sent, each with the account of its replies. */
  private readonly fed = new Map<QueueAccount, ReplyAccount>();
  private reviewedAtMs = -Infinity;
  private sweptAtMs = -Infinity;

  take(beat: Beat, nowMs: number): void {
    const { results, mainLagMs, intervalMs, service } = beat;
    const subscriber = this.findOrAddSubscriber(beat, nowMs);
    if (subscriber !== undefined) takeFromSubscriber(subscriber, beat, nowMs);
    // A blocked process repeats old figures.
    for (const call of (mainLagMs === 0 && results?.calls) || []) {
      const { to, n } = call;
      const queue = n > 0 && to.startsWith(PREFIX) ? this.findOrAddAccount(to, nowMs) : undefined;
      if (queue === undefined) continue;
      const newShare = Math.min(1, intervalMs / COUNTED_MS);
      const replies = this.fed.get(queue) ?? new ReplyAccount(nowMs);
      queue.noteSent(n * newShare, service, nowMs);
      replies.note(call, newShare);
      this.fed.set(queue, replies);
    }
    if (nowMs - this.reviewedAtMs >= REVIEW_EVERY_MS) this.review(nowMs);
  }

  forget(nodeIds: readonly string[]): void {
    for (const nodeId of nodeIds) this.subscribers.delete(nodeId);
  }

  private review(nowMs: number): void {
    this.reviewedAtMs = nowMs;
    this.untaken = [...this.fed.keys()].flatMap((queue) => queue.review(nowMs) ?? []);
    for (const replies of this.fed.values()) replies.review(nowMs);
    this.unanswered = new Set([...this.fed].flatMap(([{ url }, replies]) => (replies.isWidespread ? url : [])));
    this.betweenLosses = new Set(
      [...this.fed].flatMap(([{ url }, replies]) => (replies.isBetweenFailures(nowMs) ? url : [])),
    );
    if (nowMs - this.sweptAtMs < HALF_LIFE_MS.load) return;
    const isOld = (atMs: number): boolean => nowMs - atMs > HALF_LIFE_MS.durations;
    for (const [nodeId, { freshUntilMs }] of this.subscribers) if (isOld(freshUntilMs)) this.subscribers.delete(nodeId);
    for (const [url, queue] of this.accounts) {
      if (!isOld(queue.usedAtMs)) continue;
      this.accounts.delete(url);
      this.fed.delete(queue);
    }
    this.sweptAtMs = nowMs;
  }

  private findOrAddSubscriber(beat: Beat, nowMs: number): Subscriber | undefined {
    const { service, nodeId, incarnation, tags, httpUrl, results } = beat;
    const earlier = this.subscribers.get(nodeId);
    const known = earlier?.incarnation === incarnation ? earlier : undefined;
    const subscriptions = results?.subscriptions;
    if (subscriptions === undefined || subscriptions === known?.subscriptions) return known;
    if (earlier === undefined && this.subscribers.size >= SUBSCRIBERS_MAX) return undefined;
    const accounts = listDestinations(subscriptions).flatMap((url) => this.findOrAddAccount(url, nowMs) ?? []);
    const queues = new Map(accounts.map((queue) => [queue.url, queue]));
    const identity = { service, nodeId, incarnation, tags, httpUrl };
    const subscriber = { ...identity, freshUntilMs: nowMs, subscriptions, queues, taken: new Set(known?.taken) };
    this.subscribers.set(nodeId, subscriber);
    return subscriber;
  }

  private findOrAddAccount(url: string, nowMs: number): QueueAccount | undefined {
    const { accounts } = this;
    if (!accounts.has(url) && accounts.size < QUEUES_MAX) accounts.set(url, new QueueAccount(url, nowMs));
    return accounts.get(url);
  }
}

function takeFromSubscriber(subscriber: Subscriber, { state, intervalMs, results }: Beat, nowMs: number): void {
  subscriber.freshUntilMs = state === 'running' ? nowMs + intervalMs + WINDOW_MS : nowMs;
  // An agent sends a histogram only if more work has ended.
  for (const queue of (results?.durations ?? []).flatMap((histogram) => findQueuesOf(histogram, subscriber))) {
    subscriber.taken.add(queue);
    queue.noteTaken(nowMs);
  }
  for (const queue of subscriber.queues.values()) queue.noteWorker(subscriber, subscriber.taken.has(queue), nowMs);
}

/** A histogram that several handlers share may hold the jobs of any queue. */
function findQueuesOf({ of }: Histogram, { queues }: Subscriber): QueueAccount[] {
  const name = findQueueName(of);
  if (name === undefined) return isOverflow(of) ? [...queues.values()] : [];
  const named = LIBRARIES.flatMap((library) => queues.get(PREFIX + computeDigest(`${library} ${name}`)) ?? []);
  for (const queue of named) queue.name = name;
  return named.length > 0 ? named : [...queues.values()].filter((queue) => queue.name !== undefined);
}
