/**
 * Follows one coordinator or gateway at a time, and moves to the next when it is gone, silent or without a quorum.
 * `isPreferred` decides whether to trust a source.
 *
 * The last view is kept however long no source is reachable. Further sources are learnt from the view.
 */
import { type BackOff, jitteredBackOffMs } from '@muster/base';
import type { Logger } from '@muster/contracts';
import { isPreferred } from '@muster/routing';
import type { Settings } from '../options.js';
import type { Tls } from '../tls.js';
import { ClusterView } from './cluster-view.js';
import type { News } from './read-news.js';
import { readWatchStream } from './watch-stream.js';

const BACK_OFF: BackOff = { pauseMsMin: 200, pauseMsMax: 5000 };
/** A stream that lasted this long resets the back-off. Milliseconds. */
const STEADY_MS = 1000;
/**
 * How long a source without a quorum is followed before others are tried. Doubles while none has a quorum.
 * Milliseconds.
 */
const UNSOUND_MS = 2000;
const UNSOUND_MS_MAX = 60_000;
/** Longest wait for addresses that are looked up. Milliseconds. */
const ADDRESSES_MS_MAX = 5000;
/** The services that serve the view, in the order in which they are tried. */
const TELLING = ['gateway', 'coordinator'];

export interface FollowerOptions extends Pick<Settings, 'addresses' | 'token'> {
  readonly tls: Tls;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  /** Called when the view changes or is replaced. */
  readonly onChange: () => void;
}

export class Follower {
  view = new ClusterView();
  /** The address being followed, or null. */
  source: string | null = null;
  private readonly stopping = new AbortController();
  private named: readonly string[] = [];
  private latest = '';
  /** The latest failure of each address. */
  private readonly faults = new Map<string, string>();
  private unsoundInARow = 0;
  private isLossTold = false;
  private isStarted = false;

  constructor(private readonly options: FollowerOptions) {}

  start(): void {
    if (!this.isStarted) void this.run();
    this.isStarted = true;
  }

  close(): void {
    this.stopping.abort();
  }

  /** Why there is no source, as readable text. */
  get fault(): string {
    const faults = [...this.faults].map(([address, fault]) => `${address.replace(/\/$/, '')}: ${fault}`);
    return faults.length === 0 ? 'nobody was asked yet' : faults.slice(0, 3).join('; ');
  }

  private async run(): Promise<void> {
    for (let failedRounds = 0; !this.stopping.signal.aborted;) {
      const isGood = await this.round();
      failedRounds = isGood ? 0 : failedRounds + 1;
      if (isGood || this.stopping.signal.aborted) continue;
      this.tellLoss();
      await this.pause(jitteredBackOffMs(BACK_OFF, failedRounds - 1));
    }
  }

  /** Tries the addresses in turn, and follows the first usable one until its stream ends. False if none was usable. */
  private async round(): Promise<boolean> {
    const all = await this.known();
    const from = all.indexOf(this.latest) + 1;
    for (const address of this.faults.keys()) if (!all.includes(address)) this.faults.delete(address);
    for (const address of [...all.slice(from), ...all.slice(0, from)]) {
      if (this.stopping.signal.aborted) return false;
      this.latest = address;
      if (await this.follow(address)) return true;
    }
    return false;
  }

  /** The configured addresses, then those learnt from the view. */
  private async known(): Promise<readonly string[]> {
    const asked = await Promise.race([
      this.options.addresses().catch((error: unknown) => {
        this.options.logger.warn(
          { err: error },
          'the addresses of the cluster cannot be refreshed: the known ones stay in use',
        );
        return [];
      }),
      this.pause(ADDRESSES_MS_MAX).then((): readonly string[] => []),
    ]);
    const isSame = asked.length === this.named.length && asked.every((address) => this.named.includes(address));
    // Shuffle, so that clients with the same list start at different addresses.
    if (!isSame && asked.length > 0) this.named = asked.toSorted(() => Math.random() - 0.5);
    const members = [...this.view.members.values()].filter(({ status }) => status !== 'DOWN' && status !== 'LEFT');
    const learnt = TELLING.flatMap((service) =>
      members.flatMap((member) => (member.service === service && member.url !== null ? `${member.url}/` : [])),
    );
    return [...new Set([...this.named, ...learnt])];
  }

  /** Resolves when the stream ends; true if the source was usable. */
  private async follow(address: string): Promise<boolean> {
    const startedMs = performance.now();
    const leaving = new AbortController();
    const hearing = new Hearing(this.view.index, startedMs);
    let leftFor: string | null = null;
    const onNews = (news: News): void => {
      const nowMs = performance.now();
      const isChanged = hearing.take(news, nowMs);
      if (hearing.isBelieved && this.source !== address) this.believe(address, hearing.view);
      else if (hearing.isBelieved && isChanged) this.options.onChange();
      if (hearing.isBelieved && hearing.view.hasQuorum) this.tellReturn(address);
      if (hearing.unsoundForMs(nowMs) <= Math.min(UNSOUND_MS_MAX, UNSOUND_MS * 2 ** this.unsoundInARow)) return;
      leftFor = 'it has no quorum';
      leaving.abort();
    };
    const fault = await this.listen(address, AbortSignal.any([this.stopping.signal, leaving.signal]), onNews);
    this.source = null;
    this.faults.set(address, leftFor ?? fault);
    this.unsoundInARow = leftFor === null ? 0 : Math.min(10, this.unsoundInARow + 1);
    return leftFor === null && hearing.isBelieved && performance.now() - startedMs >= STEADY_MS;
  }

  private async listen(address: string, signal: AbortSignal, onNews: (news: News) => void): Promise<string> {
    try {
      const tls = address.startsWith('https:') ? this.options.tls.connect() : null;
      return await readWatchStream({ address, token: this.tokenFor(address), tls, signal, onNews });
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  }

  /** Members report their own addresses, so only configured hosts get the token. */
  private tokenFor(address: string): string | undefined {
    const { hostname } = new URL(address);
    return this.named.some((one) => new URL(one).hostname === hostname) ? this.options.token() : undefined;
  }

  private believe(address: string, view: ClusterView): void {
    this.view = view;
    this.source = address;
    this.options.onChange();
  }

  private tellReturn(address: string): void {
    if (this.isLossTold) this.options.logger.info({ from: address }, 'the cluster is reachable again');
    this.isLossTold = false;
  }

  /** Warns once, until a source with a quorum is followed again. */
  private tellLoss(): void {
    if (this.isLossTold) return;
    this.isLossTold = true;
    const ageMs = this.view.ageMs(performance.now());
    this.options.logger.warn(
      {},
      ageMs === Number.POSITIVE_INFINITY
        ? `cannot reach the cluster, so no instances are known yet (${this.fault})`
        : `no updates from the cluster: using the instances known ${(ageMs / 1000).toFixed(1)} s ago (${this.fault})`,
    );
  }

  private pause(ms: number): Promise<void> {
    const { signal } = this.stopping;
    return new Promise((resolve) => {
      if (signal.aborted) return resolve();
      const end = (): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', end);
        resolve();
      };
      const timer = setTimeout(end, ms).unref();
      signal.addEventListener('abort', end);
    });
  }
}

/** The view from one source, and whether to trust it. */
class Hearing {
  readonly view = new ClusterView();
  isBelieved = false;
  private behindSinceMs: number | null = null;
  private unsoundSinceMs: number | null = null;

  constructor(
    /** Log index of the client's current view. */
    private readonly knownIndex: number | null,
    private readonly startedMs: number,
  ) {}

  /** True when the view changed. */
  take(news: News, nowMs: number): boolean {
    const isChanged = this.view.apply(news, nowMs);
    const { index, hasQuorum: isSound } = this.view;
    this.unsoundSinceMs = isSound ? null : (this.unsoundSinceMs ?? nowMs);
    if (this.isBelieved || index === null) return isChanged;
    const isBehind = isSound && this.knownIndex !== null && index < this.knownIndex;
    this.behindSinceMs = isBehind ? (this.behindSinceMs ?? nowMs) : null;
    const behindForMs = this.behindSinceMs === null ? 0 : nowMs - this.behindSinceMs;
    this.isBelieved = isPreferred({ index, isSound, behindForMs }, null, this.knownIndex);
    return isChanged;
  }

  unsoundForMs(nowMs: number): number {
    return this.unsoundSinceMs === null ? 0 : nowMs - Math.max(this.startedMs, this.unsoundSinceMs);
  }
}
