/** Follows the coordinators for a gateway: checks every message, asks for partial snapshots, and logs what happens. */
import { type Adoption, ClusterView, type Connection, Follower, positionOf } from '@muster/cluster-watch';
import type { ClusterStatus, Logger, WatchMessage } from '@muster/contracts';
import type { ClientTls } from '@muster/net';
import { isLongPulse, readLongPulse, readMessage, type ReadMessage } from './read-message.js';
import { knownIn, wholeStatus } from './whole-status.js';

export interface WatcherOptions {
  /** Base URLs as they are known now, each with a slash at its end. */
  readonly coordinators: () => readonly string[];
  readonly token?: (() => string | undefined) | undefined;
  readonly tls?: ClientTls | undefined;
  readonly silenceMs: number;
  /** The gateway's current view; null while it has none. */
  readonly shown: () => ClusterStatus | null;
  /** Number of members in the current view. */
  readonly shownMembers: () => number;
  /** Log index of the current view; null while there is none. */
  readonly shownIndex: () => number | null;
  readonly logger: Logger;
  readonly onMessage: (message: WatchMessage) => void;
  /** Called when the followed coordinator changes. */
  readonly onChange: () => void;
  /** A stream ended, or could not be opened. */
  readonly onEnd: () => void;
  readonly onUnreadable: () => void;
}

export class Watcher {
  private readonly follower: Follower<WatchMessage, ClusterView>;
  private lastFault = 'not asked yet';
  private isUnreadableReported = false;
  /** The shown view comes from a stream of this process, and no message was left out. */
  private isShownWhole = false;
  private isStarted = false;

  constructor(private readonly options: WatcherOptions) {
    this.follower = new Follower({
      addresses: options.coordinators,
      silenceMs: options.silenceMs,
      positionOf,
      connect: (address, isAfterFailure) => this.connection(address, isAfterFailure),
      shown: () => ({ index: options.shownIndex(), size: options.shownMembers() }),
      onAdopt: (adoption) => this.adopted(adoption),
      onMessage: options.onMessage,
      onFault: (address, fault, wasFollowed) => {
        const coordinator = nameOf(address);
        this.lastFault = `${coordinator}: ${fault}`;
        options.onEnd();
        if (wasFollowed) options.logger.warn({ coordinator, fault }, 'lost the coordinator: asking the next one');
      },
    });
  }

  start(): void {
    this.isStarted = true;
    this.follower.start();
  }

  close(): Promise<void> {
    return this.follower.close();
  }

  /** The coordinator that is followed now; null while none is. */
  get source(): string | null {
    const { address } = this.follower;
    return address === null ? null : nameOf(address);
  }

  /** Why the last attempt ended. */
  get fault(): string {
    if (!this.isStarted || this.options.coordinators().length > 0) return this.lastFault;
    return 'no coordinator is known: the names in cluster.coordinators do not resolve now';
  }

  /** Base URLs of the coordinators, the followed one first. */
  ranked(): readonly string[] {
    const { address } = this.follower;
    const all = this.options.coordinators();
    return address === null ? all : [address, ...all.filter((one) => one !== address)];
  }

  private connection(address: string, isAfterFailure: boolean): Connection<WatchMessage, ClusterView> {
    // After any failure, request a full snapshot instead of a partial one, to be safe.
    let known = this.isShownWhole && !isAfterFailure ? this.options.shown() : null;
    const checked = (message: ReadMessage): WatchMessage | null => {
      if (message.kind === 'unreadable') return this.skipUnreadable(address, message.reason);
      if (message.kind !== 'snapshot') return message;
      const status = wholeStatus(message, known);
      known = null;
      if (status === null) throw new Error('its partial snapshot does not fit the view of this gateway');
      return { kind: 'snapshot', status };
    };
    return {
      query: known === null ? '' : `?known=${knownIn(known)}`,
      token: this.options.token?.(),
      tls: this.options.tls?.connect(),
      read: (data) => (isLongPulse(data) ? readLongPulse(data).then(checked) : checked(readMessage(data))),
      fold: new ClusterView(Number.POSITIVE_INFINITY),
    };
  }

  private adopted({ address, before, fold, index }: Adoption<ClusterView>): void {
    const { logger, onMessage, onChange } = this.options;
    const shownIndex = this.options.shownIndex();
    this.isShownWhole = !this.isUnreadableReported;
    const facts = { coordinator: nameOf(address), before: before === null ? null : nameOf(before), index };
    if (shownIndex !== null && index < shownIndex)
      logger.warn(
        { ...facts, shownIndex },
        'the coordinators count from an earlier index: the cluster was made anew or restored, following it',
      );
    else logger.info(facts, 'following the cluster');
    onChange();
    const status = fold.statusAt(performance.now());
    if (status !== null) onMessage({ kind: 'snapshot', status });
  }

  private skipUnreadable(address: string, reason: string): null {
    this.options.onUnreadable();
    this.isShownWhole = false;
    if (!this.isUnreadableReported)
      this.options.logger.error(
        { coordinator: nameOf(address), reason },
        'the coordinator sends messages that this build cannot read: upgrade the gateway',
      );
    this.isUnreadableReported = true;
    return null;
  }
}

const nameOf = (address: string): string => address.replace(/\/$/, '');
