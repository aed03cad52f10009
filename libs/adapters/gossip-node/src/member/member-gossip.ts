/**
 * Gossip beside a member's agent: announces the member's card, finds other members and keeps their cards.
 *
 * It is independent of heartbeats and direct lanes, and its failures never reach the service: a busy port or an
 * unresolvable name is logged and retried.
 */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { LogThrottle, messageOf } from '@muster/base';
import type { Logger } from '@muster/contracts';
import type { Address, Report } from '@muster/gossip';
import { ERROR_TEXTS } from '../errors.js';
import { GossipNode, type NodeMember } from '../gossip-node.js';
import { formatAddress } from '../wire/ip.js';
import { type Card, cardOf, tagsOf, writtenAtUnixMs } from './card.js';
import { AddressFolder, resolveAll, withoutBrackets } from './seeds.js';

export interface MemberGossipOptions {
  readonly nodeId: string;
  /** Called once a second. Null until the member is ready to be announced. */
  readonly card: () => Card | null;
  /** Called once a second. Base64, at least one; the first encrypts. */
  readonly keys: () => readonly string[];
  readonly host: string;
  readonly port: number;
  /** Name or address at which others reach us. Default: `host`, or the first address of this machine. */
  readonly advertiseHost?: string | undefined;
  readonly advertisePort?: number | undefined;
  /** Hosts may be names. Called at each search for other members. */
  readonly join: () => Promise<readonly Address[]>;
  readonly joinDir?: string | undefined;
  readonly fanout?: number;
  readonly flatMembersMax?: number | undefined;
  /** Size limit of a UDP payload. */
  readonly packetBytesMax?: number;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  /** Called with the time that another member's changed card took to arrive. */
  readonly onPropagated?: (ms: number) => void;
}

/** What gossip says about another member of the cluster. */
export interface Rumour extends Card {
  readonly nodeId: string;
  readonly is: 'alive' | 'failed' | 'left';
  /** Since when, by `performance.now()`. */
  readonly sinceMs: number;
}

/** Which members reached a process when they were asked to probe it, and which did not. */
export interface SurveyResult {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly reachedBy: readonly string[];
  readonly missedBy: readonly string[];
}

/** Tick interval until the port is open. After that, the node's own timer drives the ticks. */
const TICK_MS = 1000;
/** Searches for other members come after 1, 2, 4, … ticks, up to this. */
const SEARCH_TICKS_MAX = 16;
/** Addresses tried in one search. Count. */
const JOIN_COUNT = 3;
/** One member restamps its card at this interval, so that propagation is measured in a quiet cluster too. */
const RESTAMP_TICKS = 20;
/** Overhead of encryption and of a compound packet's header. */
const ENVELOPE_BYTES = 31;
/** A service that shuts down waits for three of these. */
const FAREWELL_STEP_MS = 20;
const LOG_AGAIN_MS = 3_600_000;

const isPresent = (member: NodeMember | null): boolean =>
  member !== null && member.condition !== 'dead' && member.condition !== 'left';

export class MemberGossip {
  /** Receives the result of each `survey`. */
  onSurveyed: (result: SurveyResult) => void = () => {};
  private opened: GossipNode | null = null;
  private readonly known = new Map<string, Rumour>();
  private readonly folder: AddressFolder | null;
  private readonly faults = new LogThrottle(LOG_AGAIN_MS);
  private timer: NodeJS.Timeout | undefined;
  private announced: Card | null = null;
  private ticks = 0;
  private nextSearchTick = 0;
  private isSearching = false;
  private isEntered = false;
  private isEnded = false;

  constructor(private readonly options: MemberGossipOptions) {
    const { joinDir, nodeId } = options;
    this.folder = joinDir === undefined ? null : new AddressFolder(joinDir, nodeId);
  }

  /** Returns at once; joining continues in the background. */
  start(): void {
    this.timer ??= setInterval(() => this.tick(), TICK_MS).unref();
    this.tick();
  }

  /** Tells the others that we leave. */
  async leave(): Promise<void> {
    this.isEnded = true;
    clearInterval(this.timer);
    await this.opened?.leave();
    await this.folder?.leave().catch((error: unknown) => this.fault('cannot remove its address', error));
  }

  /** Stops without notifying others, like a crash. */
  stop(): void {
    this.isEnded = true;
    clearInterval(this.timer);
    this.opened?.close();
  }

  /** Null until the port is open. */
  get node(): GossipNode | null {
    return this.opened;
  }

  /** A rumour stays the same object until it changes. */
  rumours(): readonly Rumour[] {
    return [...this.known.values()];
  }

  /** Asks several members whether they reach that process. Does nothing unless gossip knows the same incarnation. */
  survey(nodeId: string, incarnation: number): void {
    if (this.known.get(nodeId)?.incarnation === incarnation) this.opened?.survey(nodeId);
  }

  /** Tells all members that this process has failed. Another process of the same node is not affected. */
  declareDead(nodeId: string, incarnation: number): void {
    if (this.known.get(nodeId)?.incarnation === incarnation) this.opened?.declareDead(nodeId);
  }

  private tick(): void {
    if (this.isEnded) return;
    try {
      const card = this.options.card();
      if (card === null) return;
      this.ticks += 1;
      this.opened?.useKeys(this.options.keys());
      const isRestamped = this.ticks % RESTAMP_TICKS === 0 && this.isFirstByName();
      if (isRestamped || JSON.stringify(card) !== JSON.stringify(this.announced))
        this.opened?.setTags(this.announce(card));
      if (this.ticks >= this.nextSearchTick && !this.isSearching) void this.search(card);
    } catch (error) {
      this.fault('cannot describe this member', error);
    }
  }

  private isFirstByName(): boolean {
    return this.rumours().every(({ nodeId, is }) => is !== 'alive' || nodeId > this.options.nodeId);
  }

  private announce(card: Card): Card['tags'] {
    const { tags, isWhole } = tagsOf(card, Date.now());
    if (!isWhole) this.fault('leaves out the tags of this member', 'its description may take 512 bytes in all');
    this.announced = card;
    return tags;
  }

  /** Opens the port if that is still to do, and joins some of the seeds that are not members yet. */
  private async search(card: Card): Promise<void> {
    this.isSearching = true;
    this.nextSearchTick = this.ticks + Math.min(this.ticks, SEARCH_TICKS_MAX);
    try {
      const node = (this.opened ??= await this.open(card));
      clearInterval(this.timer);
      if (this.isEnded) return node.close();
      const seeds = await this.seeds(node);
      const present = new Set(
        node
          .members()
          .filter(isPresent)
          .map(({ address }) => formatAddress(address)),
      );
      const strangers = seeds.filter((seed) => !present.has(formatAddress(seed)));
      const from = Math.floor(Math.random() * strangers.length);
      node.join([...strangers.slice(from), ...strangers.slice(0, from)].slice(0, JOIN_COUNT));
    } catch (error) {
      this.fault(this.opened === null ? 'cannot start, and tries again' : 'cannot look for other members', error);
    } finally {
      this.isSearching = false;
    }
  }

  private async seeds(node: GossipNode): Promise<readonly Address[]> {
    if (!this.isEntered) await this.folder?.enter(node.address);
    this.isEntered = true;
    const listed = (await this.folder?.read((nodeId) => !isPresent(node.member(nodeId)))) ?? [];
    const named = await resolveAll(await this.options.join(), isIP(node.address.host), (name, error) =>
      this.fault(`cannot find ${name}`, error),
    );
    return [...listed, ...named];
  }

  private async open(card: Card): Promise<GossipNode> {
    const { nodeId, host, port, advertiseHost, advertisePort, keys, logger } = this.options;
    const { fanout, flatMembersMax, packetBytesMax } = this.options;
    const ipOf = async (name: string): Promise<string> =>
      (await lookup(withoutBrackets(name), { order: 'ipv4first' })).address;
    const node = await GossipNode.start({
      name: nodeId,
      host: await ipOf(host),
      port,
      advertiseHost: advertiseHost === undefined ? null : await ipOf(advertiseHost),
      advertisePort: advertisePort ?? null,
      tags: this.announce(card),
      keys: keys(),
      ...(fanout === undefined ? {} : { fanout }),
      ...(packetBytesMax === undefined ? {} : { packetBytesMax: packetBytesMax - ENVELOPE_BYTES }),
      ...(flatMembersMax === undefined ? {} : { flatMembersMax }),
      farewellStepMs: FAREWELL_STEP_MS,
      onTick: () => this.tick(),
      onReport: (report) => this.take(report),
      onError: (kind, from, reason) =>
        // Members that have not started yet, or have failed, are part of normal operation.
        logger[kind === 'unreachable' ? 'info' : 'warn']({ kind, from, reason }, `gossip: ${ERROR_TEXTS[kind]}`),
    });
    logger.info({ address: formatAddress(node.address) }, 'gossip listens');
    return node;
  }

  private surveyed({ name: nodeId, reachedBy, missedBy }: Extract<Report, { kind: 'surveyed' }>): void {
    const incarnation = this.known.get(nodeId)?.incarnation;
    if (incarnation !== undefined) this.onSurveyed({ nodeId, incarnation, reachedBy, missedBy });
  }

  private take(report: Report): void {
    if (report.kind === 'surveyed') return this.surveyed(report);
    if (report.kind !== 'member' || report.is === 'suspected' || report.is === 'back') return;
    const member = this.opened?.member(report.name) ?? null;
    const card = member === null ? null : cardOf(member.tags);
    if (member === null || card === null || card.cluster !== this.announced?.cluster) {
      this.known.delete(report.name);
      return;
    }
    const is = isPresent(member) ? 'alive' : member.condition === 'left' ? 'left' : 'failed';
    this.known.set(member.name, { ...card, nodeId: member.name, is, sinceMs: member.sinceMs });
    const tookMs = Date.now() - writtenAtUnixMs(member.tags);
    if (report.is === 'updated' && Number.isFinite(tookMs)) this.options.onPropagated?.(Math.max(0, tookMs));
  }

  private fault(what: string, error: unknown): void {
    const text = `gossip ${what}: ${messageOf(error)}`;
    if (this.faults.admit(text, performance.now()) !== null) this.options.logger.warn({}, text);
  }
}
