/**
 * The page's copy of the cluster state, with listeners by topic. Listeners are notified at most ten times a second,
 * because in large clusters an update per frame would leave no time for scrolling. In a hidden tab, only state changes
 * trigger a notification.
 */
import type { BriefMessage, Member, QuorumStatus } from '../live/brief-message.js';
import { follow } from '../live/follow.js';
import type { Link, ToTab } from '../live/link.js';
import { View } from '../live/view.js';

/** A change that arrived while the page was open. */
export type LiveChange = Extract<BriefMessage, { kind: 'member' | 'brakes' }> & { readonly atUnixMs: number };

/** Changes that are kept for lists of what happened. Count. */
const CHANGES_MAX = 500;
/** Minimum interval between notifications. An isolated change is not delayed. Milliseconds. */
const BETWEEN_MS = 100;
/** Notification delay in a hidden tab, whose title must still show problems. Milliseconds. */
const HIDDEN_MS = 2000;

type Listener = () => void;

class ClusterStore {
  view = new View();
  link: Link = { state: 'opening' };
  changes: readonly LiveChange[] = [];
  /** All members sorted by name, with the scores that they had at the last state change. */
  members: readonly Member[] = [];
  /** Like `members`, with current scores. */
  scored: readonly Member[] = [];
  /** When the last message from the gateway arrived, by this tab's clock. */
  private receivedMs = 0;
  private readonly listeners = new Map<string, Set<Listener>>();
  private readonly due = new Set<string>();
  private isScheduled = false;
  private notifiedMs = Number.NEGATIVE_INFINITY;
  private askAgain: (() => void) | null = null;

  /** `topic`: `state`, `scores`, `link`, or `member/` and a name. */
  listen(topic: string, listener: Listener): () => void {
    this.askAgain ??= follow((message) => this.take(message));
    const listeners = this.listeners.get(topic) ?? new Set();
    this.listeners.set(topic, listeners.add(listener));
    return () => {
      listeners.delete(listener);
      if (listeners.size === 0 && this.listeners.get(topic) === listeners) this.listeners.delete(topic);
    };
  }

  /** Forgets everything and reopens the stream, after a sign-in or sign-out. */
  again(): void {
    this.forget();
    this.askAgain?.();
  }

  /** Age of the displayed data. Milliseconds. */
  ageMs(): number {
    return this.view.quorum.ageMs + performance.now() - this.receivedMs;
  }

  private take(received: ToTab): void {
    if (received.kind === 'forget') return this.forget();
    if (received.kind === 'link') {
      this.link = received.link;
      this.note('link');
      if (received.link.state === 'signed-out') this.forget();
      return;
    }
    const { message, quietMs } = received;
    this.receivedMs = performance.now() - quietMs;
    const { nodeIds, isStateChange } = this.view.take(message);
    if (message.kind === 'member' || message.kind === 'brakes')
      this.changes = [{ ...message, atUnixMs: Date.now() }, ...this.changes].slice(0, CHANGES_MAX);
    if (isStateChange) this.note('state');
    if (isStateChange || nodeIds?.length !== 0) this.note('scores');
    for (const nodeId of nodeIds ?? this.namesListenedTo()) this.note(`member/${nodeId}`);
  }

  /** Clears the data, so that the next user cannot see it. */
  private forget(): void {
    this.view = new View();
    this.changes = this.members = this.scored = [];
    // The listeners of `link` find out who is signed in now.
    for (const topic of ['state', 'scores', 'link']) this.note(topic);
  }

  private namesListenedTo(): string[] {
    return [...this.listeners.keys()].filter((topic) => topic.startsWith('member/')).map((topic) => topic.slice(7));
  }

  private note(topic: string): void {
    this.due.add(topic);
    if (this.isScheduled || (document.hidden && !this.due.has('state'))) return;
    this.isScheduled = true;
    // Not in an animation frame, where rendering, layout and painting would add up to one long task.
    setTimeout(() => this.notify(), document.hidden ? HIDDEN_MS : this.notifiedMs + BETWEEN_MS - performance.now());
  }

  /** Notifies the listeners of pending topics. Also called when the page becomes visible. */
  notify(): void {
    this.isScheduled = false;
    this.notifiedMs = performance.now();
    const topics = [...this.due];
    this.due.clear();
    if (topics.includes('scores') || topics.includes('state')) this.sort(topics.includes('state'));
    for (const topic of topics) for (const listener of this.listeners.get(topic) ?? []) listener();
  }

  private sort(isStateChange: boolean): void {
    const { members } = this.view;
    // Comparing names is slow, and needed only when there is a new one.
    const kept = this.scored.map(({ nodeId }) => members.get(nodeId)).filter((member) => member !== undefined);
    this.scored = kept.length === members.size ? kept : [...members.values()].toSorted(byName);
    if (isStateChange) this.members = this.scored;
  }
}

/** `orders-2` before `orders-10`. */
const collator = new Intl.Collator('en', { numeric: true });
export const byName = (a: Pick<Member, 'nodeId'>, b: Pick<Member, 'nodeId'>): number =>
  collator.compare(a.nodeId, b.nodeId);

export const store = new ClusterStore();
document.addEventListener('visibilitychange', () => document.hidden || store.notify());

export type { Member, QuorumStatus };
