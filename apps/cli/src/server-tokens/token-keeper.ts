/**
 * Keeps the tokens of a running server current: it ends replaced ones on time, and exchanges the ledger with the other
 * servers. That needs neither a leader nor a majority, so a token can be revoked while the cluster is in trouble.
 */
import { createHmac } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { replaceFile, textOf } from '@muster/accounts';
import { jsonIn, messageOf, systemTimers, type Timer } from '@muster/base';
import { readTokens, SEALED_TOKENS } from '@muster/service-host/tokens';
import { z } from 'zod';
import { hasTokens, SERVER_ROLES } from '../local-cluster/server-tokens.js';
import { type KeeperStatus, writeKeeperStatus } from './keeper-status.js';
import { type PeerAnswer, seal, type SharedTokens } from './token-exchange.js';
import { ENDED, fingerprintOf, keyOf, learn, linesIn, type TokenState, withLines } from './token-state.js';
import { drawToken, ledgerFileOf, type TokenStore } from './token-store.js';

export interface KeeperOptions {
  readonly store: TokenStore;
  readonly access: KeeperStatus['access'];
  /** The first one seals. */
  readonly secrets: () => readonly string[];
  /** Asks all servers of the group; null for a server that is alone. */
  readonly askServers: (() => Promise<readonly PeerAnswer[]>) | null;
  /** Whether the coordinator has admitted callers by tokens before. */
  readonly hasRunClosed: boolean;
  readonly onFault: (reason: string) => void;
}

/** A server of a group that has no tokens yet. */
const waitingSchema = z.object({
  /** An operator's token, so that commands on this machine work meanwhile. */
  interim: z.string(),
  /** Whether the folder has never had tokens. */
  isFirstTime: z.boolean(),
});
type Waiting = z.output<typeof waitingSchema>;

const ROUND_MS = 1000;

export const isWaitingForTokens = (home: string): boolean => existsSync(ledgerFileOf(home, 'waiting.json'));

export class TokenKeeper {
  private readonly store: TokenStore;
  private readonly waitingFile: string;
  private waiting: Waiting | null = null;
  private published = '';
  private lastFault: string | null = null;
  private timer: Timer | undefined;
  private running: Promise<unknown> | null = null;

  constructor(private readonly options: KeeperOptions) {
    this.store = options.store;
    this.waitingFile = ledgerFileOf(this.store.home, 'waiting.json');
  }

  /** To be called before the server listens: it must not accept a token that was revoked while it was down. */
  async start(): Promise<void> {
    await this.beginWaiting();
    await this.round(this.options.askServers === null);
    if (this.waiting === null) await this.store.complete();
    this.timer = systemTimers.every(ROUND_MS, () => {
      if (this.running === null) void this.tryRound();
    });
  }

  /**
   * To be called once the server is ready. It then reaches a majority, so if nobody has given it tokens, the group has
   * none, or runs release 2.0.
   */
  async current(): Promise<TokenState> {
    while (this.running !== null) await this.running;
    const round = this.round(true);
    this.running = round.catch(() => undefined).finally(() => (this.running = null));
    return round;
  }

  async stop(): Promise<void> {
    this.timer?.cancel();
    await this.running;
  }

  private tryRound(): Promise<unknown> {
    const report = (error: unknown): void => {
      const fault = messageOf(error);
      if (fault !== this.lastFault) this.options.onFault(fault);
      this.lastFault = fault;
    };
    return (this.running = this.round(false)
      .then(() => (this.lastFault = null), report)
      .finally(() => (this.running = null)));
  }

  /** A server that joins others must not make tokens of its own: theirs may have been replaced since their start. */
  private async beginWaiting(): Promise<void> {
    const { store, askServers, hasRunClosed } = this.options;
    this.waiting = waitingSchema.safeParse(jsonIn(await textOf(this.waitingFile))).data ?? null;
    if (this.waiting === null && askServers !== null && !hasTokens(store.home)) {
      this.waiting = { interim: drawToken(), isFirstTime: !store.hasLedger && !hasRunClosed };
      await mkdir(dirname(this.waitingFile), { recursive: true, mode: 0o700 });
      await replaceFile(this.waitingFile, JSON.stringify(this.waiting));
    }
    const token = this.waiting?.interim;
    if (token !== undefined) await store.change((state) => withLines(state, [{ grant: 'operator', token }], store.pin));
  }

  private async round(mayFound: boolean): Promise<TokenState> {
    const { store, askServers, access } = this.options;
    // An end must not wait for a silent server.
    if (askServers !== null) await store.change().then((state) => this.publish(state));
    const answers = (await askServers?.()) ?? [];
    const shared = answers.flatMap(({ tokens }) => tokens ?? []);
    if (this.waiting !== null && (shared.length > 0 || mayFound)) await this.endWaiting(this.waiting, shared);
    const state = await store.change((known) => this.merged(known, shared));
    if (askServers !== null) await this.publish(state);
    await writeKeeperStatus(store.home, { access, servers: answers.map(statusOf) });
    return state;
  }

  private merged(state: TokenState, shared: readonly SharedTokens[]): TokenState {
    return shared.reduce((known, { ledger }) => learn(known, ledger, this.store.pin), state);
  }

  private async endWaiting({ interim, isFirstTime }: Waiting, shared: readonly SharedTokens[]): Promise<void> {
    const { store, secrets, askServers } = this.options;
    const [model] = shared;
    const mayDerive = isFirstTime && askServers !== null;
    const lines = model ? linesIn(model.roles) : mayDerive ? derivedLines(secrets()[0] ?? '') : [];
    await store.complete((state) => {
      // The other's `roles` already shows which of its issued tokens it still accepts.
      const issued = model?.ledger.issued ?? state.ledger.issued;
      const ledger = { issued, ends: { ...state.ledger.ends, [keyOf(interim)]: ENDED } };
      const copy = { ...withLines(state, lines, store.pin), handedOut: model?.handedOut ?? {}, ledger };
      return this.merged(copy, shared);
    });
    await rm(this.waitingFile, { force: true });
    this.waiting = null;
  }

  private async publish(state: TokenState): Promise<void> {
    const file = join(this.store.home, SEALED_TOKENS.file);
    if (this.waiting !== null) return rm(file, { force: true });
    const secret = this.options.secrets()[0] ?? '';
    const content = JSON.stringify([state, secret]);
    if (content === this.published && existsSync(file)) return;
    await replaceFile(file, seal(state, secret));
    this.published = content;
  }
}

/** The first tokens of a group follow from its secret, so that servers which start together make the same ones. */
const derivedLines = (secret: string) =>
  SERVER_ROLES.map((grant) => ({
    grant,
    token: createHmac('sha256', secret).update(`muster: server token for ${grant}`).digest('hex'),
  }));

function statusOf({ url, tokens, fault }: PeerAnswer): KeeperStatus['servers'][number] {
  if (tokens === null) return { url, fingerprint: null, fault };
  const read = readTokens(tokens.roles);
  return {
    url,
    fingerprint: fingerprintOf(tokens.ledger),
    fault: read.kind === 'tokens' ? null : `it cannot use its file tokens/roles: ${read.problems[0]}`,
  };
}
