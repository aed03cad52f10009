/**
 * A coordinator's Raft group: forms or joins it, keeps the directory of members, and gives the application its log. The
 * rules are in `@muster/raft-group`.
 */
import { messageOf, urlHost } from '@muster/base';
import type {
  Logger,
  RaftIntroduction,
  RaftJoin,
  RaftJoinAnswer,
  RaftStatus,
  RaftUpgradeAnswer,
} from '@muster/contracts';
import type { ClientTls } from '@muster/net';
import {
  type Application,
  type Applied,
  type Directory,
  firstVersionOf,
  type Newcomer,
  contactTimeouts,
  peerNamed,
  RaftUnavailable,
  type Role,
  STATE_VERSION_MAX,
  stateVersionOf,
  statusBefore,
  statusOf,
} from '@muster/raft-group';
import type { Credentials, TlsOptions } from '../transport/channel.js';
import { PART_BYTES } from './assembly.js';
import { clusterIdOf } from './cluster-id.js';
import { applicationEntry } from './envelope.js';
import { Forming, NO_FORMATION, promiseIn } from './forming.js';
import { JoinNonces, nonceRefusal } from './join-nonces.js';
import { Member, noCounters } from './member.js';
import { OperatorActions } from './operator-actions.js';
import { type GroupStore, type HeldPort, type PeerClient, type Platform, SYSTEM_PLATFORM } from './platform.js';
import { LargeCommands } from './propose-in-parts.js';
import { VersionUpgrade } from './version-upgrade.js';
import { isSigned, signatureOf } from './signature.js';

export interface GroupOptions {
  readonly nodeId: string;
  readonly cluster: string;
  /** The first is used to authenticate; all are accepted. `renew` changes them. */
  readonly secrets: readonly string[];
  readonly tls: TlsOptions | null;
  /** TLS options for requests to coordinators at `https://`. */
  readonly clientTls?: ClientTls;
  readonly storePath: string;
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  /** The host name at which peers reach our Raft port. */
  readonly advertiseHost: string;
  readonly httpUrl: string;
  /** Number of coordinators that found the group together. */
  readonly expect: number;
  /** Returns the coordinators' HTTP URLs, possibly including our own. */
  readonly discover: () => Promise<readonly string[]>;
  readonly heartbeatMs: number;
  readonly electionTimeoutMs: number;
  /** Applied entries after which a snapshot is made. Count. */
  readonly snapshotEntries?: number;
  /** Entries kept before a snapshot. Count. */
  readonly keepEntries?: number;
  /** How long a newcomer has to keep up before it gets a vote. Default 2000 ms. */
  readonly promoteAfterMs?: number;
  /** Highest supported state version. Default `STATE_VERSION_MAX`. */
  readonly stateVersionMax?: number;
  /** Longest command of the application. Bytes. Default 256 MiB. */
  readonly commandBytesMax?: number;
  readonly logger: Logger;
  readonly onRole?: (role: Role) => void;
  readonly onDirectory?: (directory: Directory) => void;
  readonly onFailed: (text: string) => void;
}

export interface Introduced {
  readonly body: RaftIntroduction;
  /** The signature covers the nonce and `JSON.stringify(body)`. */
  readonly signature: string;
}

const COMMAND_BYTES_MAX = 256 * 1024 * 1024;

/** Counters since this member started, with a fixed set of names. `diskFreeBytes` is a gauge, NaN while unknown. */
export type GroupCounters = Readonly<Record<string, number>>;

export class RaftGroup {
  private readonly ending = new AbortController();
  private credentials: Credentials;
  private readonly introductions: PeerClient;
  private readonly joinNonces = new JoinNonces();
  private readonly large = new LargeCommands();
  private member: Member | null = null;
  private actions: OperatorActions | null = null;
  private versionUpgrade: VersionUpgrade | null = null;
  private forming: Forming | null = null;
  private work: Promise<void> = Promise.resolve();
  private failure: string | null = null;

  private constructor(
    private readonly options: GroupOptions,
    private readonly machine: Application,
    private readonly self: RaftJoin,
    private readonly hold: HeldPort,
    private readonly platform: Platform,
  ) {
    this.credentials = { secrets: options.secrets, tls: options.tls };
    this.introductions = platform.peerClient(() => this.credentials.secrets, options.discover, options.clientTls);
  }

  /**
   * Opens the store and resumes its group, or forms or joins one in the background. Throws `StoreDamaged` or
   * `StoreUnusable`. Also throws if the port is in use.
   */
  static async open(options: GroupOptions, machine: Application, platform = SYSTEM_PLATFORM): Promise<RaftGroup> {
    const { cluster, nodeId, httpUrl, advertiseHost } = options;
    const store = platform.openStore(options.storePath, options.stateVersionMax);
    let hold: HeldPort | null = null;
    try {
      hold = await platform.holdPort(options.host, options.port);
      const host = urlHost(advertiseHost);
      const { storeId, clusterId } = store.identity;
      const group = new RaftGroup(
        options,
        machine,
        { cluster, nodeId, storeId, httpUrl, raftUrl: `raft://${host}:${hold.port}` },
        hold,
        platform,
      );
      if (clusterId === null) group.form(store);
      else await group.belong(store, clusterId, []);
      return group;
    } catch (error) {
      store.close();
      await hold?.release();
      throw error;
    }
  }

  get nodeId(): string {
    return this.options.nodeId;
  }

  get storeId(): string {
    return this.self.storeId;
  }

  /** New connections use these credentials. Connections that were authenticated with a dropped secret are reopened. */
  renew(credentials: Partial<Credentials>): void {
    this.credentials = { ...this.credentials, ...credentials };
    this.member?.node.renew(this.credentials);
  }

  /** Uses the loop's last report, normally at most 100 ms old. Ages are computed from the current time. */
  status(): RaftStatus {
    const { member, forming, failure, stateVersionMax } = this;
    if (member === null)
      return statusBefore(
        { ...this.self, stateVersionMax },
        failure === null ? (forming?.state ?? 'forming') : 'shutdown',
        failure ?? forming?.detail ?? '',
      );
    const { clusterId, directory, node, removed } = member;
    const status = statusOf(
      { ...this.self, stateVersionMax },
      {
        clusterId,
        directory,
        pulse: node.pulse(),
        appliedIndex: node.applied,
        removed,
        nowMs: node.loopNowMs(),
      },
    );
    return failure === null
      ? status
      : { ...status, state: 'shutdown', detail: failure, leaderId: null, hasQuorum: false };
  }

  leader(): { readonly nodeId: string; readonly httpUrl: string } | null {
    const { member } = this;
    const leaderId = member?.node.role.leaderId ?? null;
    if (member === null || leaderId === null || this.failure !== null) return null;
    if (leaderId === this.self.nodeId) return { nodeId: leaderId, httpUrl: this.self.httpUrl };
    const peer = peerNamed(member.directory, leaderId);
    return peer === null ? null : { nodeId: leaderId, httpUrl: member.httpUrlOf(peer) };
  }

  /** The group is new, and still raises its state version by itself. */
  isBeginning(): boolean {
    return this.versionUpgrade?.isBeginning ?? true;
  }

  isLeader(): boolean {
    return this.failure === null && this.member?.node.role.role === 'leader';
  }

  /** Resolves once the command is applied locally. Rejects with `RaftUnavailable` (`refused` if too large). */
  async propose(data: Uint8Array, timeoutMs?: number): Promise<Applied> {
    const { node } = this.present();
    const { commandBytesMax = COMMAND_BYTES_MAX } = this.options;
    if (data.byteLength > commandBytesMax)
      throw new RaftUnavailable(
        'refused',
        `it has ${data.byteLength} bytes, and at most ${commandBytesMax} are agreed on at once`,
      );
    return data.byteLength > PART_BYTES
      ? this.large.propose(() => this.present().node, data, timeoutMs)
      : node.propose(applicationEntry(data), timeoutMs);
  }

  /** Resolves with an index once everything that was committed before the call is applied here. */
  async read(timeoutMs?: number): Promise<number> {
    return this.present().node.read(timeoutMs);
  }

  /** What this coordinator tells others about itself. */
  introduction(): RaftIntroduction {
    const { nodeId, storeId, cluster, httpUrl, raftUrl } = this.self;
    const leader = this.leader();
    return {
      cluster,
      nodeId,
      storeId,
      clusterId: this.member?.clusterId ?? null,
      httpUrl,
      raftUrl,
      expect: this.options.expect,
      promise: this.member === null ? (this.forming?.promise ?? null) : null,
      leaderId: leader?.nodeId ?? null,
      leaderHttpUrl: leader?.httpUrl ?? null,
      stateVersionMax: this.stateVersionMax,
    };
  }

  /** The introduction, signed. */
  introduce(nonce: string): Introduced {
    const body = this.introduction();
    return {
      body,
      signature: signatureOf(this.credentials.secrets[0] ?? '', 'introduction', nonce, JSON.stringify(body)),
    };
  }

  /** Issues the nonce for a join request. Rejects with `not-leader` at a follower. */
  async joinNonce(): Promise<string> {
    this.leading();
    return this.joinNonces.issue(this.platform.timers.nowMs());
  }

  /** Checks the signature of `POST /raft/join`. Only the leader can check that the nonce is fresh. */
  verify(signature: string, nonce: string, text: string): boolean {
    return this.credentials.secrets.some((secret) => isSigned(signature, secret, 'join', nonce, text));
  }

  /**
   * Executes a verified join request, and returns the members. Rejects with `not-leader` at a follower, and with `busy`
   * if the nonce is not valid.
   */
  async join(request: RaftJoin, nonce: string): Promise<RaftJoinAnswer> {
    const actions = this.leading();
    const redemption = this.joinNonces.redeem(nonce, this.platform.timers.nowMs());
    if (redemption !== 'accepted')
      throw new RaftUnavailable(
        'busy',
        `the join request of '${request.nodeId}' is refused: ${nonceRefusal(redemption)}`,
      );
    return actions.join(request);
  }

  async addPeer(peer: RaftJoin): Promise<void> {
    await this.leading().join(peer);
  }

  /** Resolves once the member has lost its vote and its store is banned. */
  async removePeer(nodeId: string): Promise<void> {
    return this.leading().remove(nodeId);
  }

  /** Resolves once the new member has taken over the old member's vote. */
  async replacePeer(oldNodeId: string, by: RaftJoin): Promise<void> {
    return this.leading().replace(oldNodeId, by);
  }

  /** Resolves with the new leader. `to` defaults to the most up-to-date voter. */
  async transfer(to?: string): Promise<string> {
    return this.leading().transfer(to);
  }

  /**
   * Leader only: raises the state version to `to`, by default the highest supported here. Resolves with the old and new
   * versions. Rejects with `refused` if a member does not support the version or does not answer.
   */
  async upgrade(to = this.stateVersionMax): Promise<RaftUpgradeAnswer> {
    this.leading();
    const version = (): number => stateVersionOf(this.present().directory);
    const from = version();
    await this.versionUpgrade?.raise(to, this.ending.signal);
    return { from, stateVersion: version() };
  }

  /** Makes a snapshot now and resolves with its index. */
  async compact(): Promise<number> {
    return this.present().node.compact();
  }

  counters(): GroupCounters {
    return {
      ...(this.forming?.counts ?? NO_FORMATION),
      ...(this.member?.counters() ?? noCounters()),
      ...this.joinNonces.counts,
    };
  }

  /** Does not hand leadership over; see `transfer`. */
  async stop(): Promise<void> {
    this.failure ??= 'it was stopped';
    this.ending.abort();
    await this.work;
    await this.member?.stop();
  }

  private form(store: GroupStore): void {
    const { expect, logger } = this.options;
    const { stateVersionMax } = this;
    const forming = new Forming(
      { ...this.self, expect, stateVersionMax },
      store,
      this.introductions,
      logger,
      this.platform,
    );
    this.forming = forming;
    this.work = forming
      .run(this.ending.signal)
      .then(async (formed) => {
        if (formed !== null) return this.belong(store, formed.clusterId, formed.peers);
        store.close();
        await this.hold.release();
      })
      .catch(async (error: unknown) => {
        store.close();
        await this.hold.release();
        this.fail(messageOf(error));
      });
  }

  /** Closes the store, which the Raft thread opens for itself. */
  private async belong(store: GroupStore, clusterId: string, initial: readonly Newcomer[]): Promise<void> {
    const { logger } = this.options;
    const { cluster } = this.self;
    const firstVersion = firstVersionOf(cluster, clusterId, promiseIn(store), clusterIdOf);
    const { credentials } = this;
    const member = await Member.start(
      {
        ...this.options,
        ...credentials,
        clusterId,
        self: this.self,
        store,
        hold: this.hold,
        platform: this.platform,
        initial,
        introductions: this.introductions,
        stateVersionMax: this.stateVersionMax,
        onFailed: (text) => this.fail(text),
      },
      this.machine,
    );
    this.member = member;
    if (this.credentials !== credentials) member.node.renew(this.credentials);
    this.actions = new OperatorActions(this.self, member, contactTimeouts(this.options), this.introductions, logger);
    this.versionUpgrade = new VersionUpgrade(member, this.introductions, this.stateVersionMax, logger);
    void this.versionUpgrade.begin(firstVersion, this.ending.signal);
  }

  private get stateVersionMax(): number {
    return this.options.stateVersionMax ?? STATE_VERSION_MAX;
  }

  private present(): Member {
    if (this.member !== null && this.failure === null) return this.member;
    const detail = this.failure ?? `this coordinator belongs to no group yet: ${this.forming?.detail ?? ''}`;
    throw new RaftUnavailable('not-leader', detail);
  }

  private leading(): OperatorActions {
    const { node } = this.present();
    if (node.role.role === 'leader' && this.actions !== null) return this.actions;
    const { leaderId } = node.role;
    throw new RaftUnavailable('not-leader', leaderId === null ? 'no leader is known' : `'${leaderId}' leads`, leaderId);
  }

  private fail(text: string): void {
    if (this.failure !== null) return;
    this.failure = text;
    this.ending.abort();
    void this.member?.stop();
    this.options.onFailed(text);
  }
}
