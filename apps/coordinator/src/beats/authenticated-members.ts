/**
 * Tracks which members proved their identity with a token. A heartbeat on the bus proves nothing, because others can
 * write there. Every coordinator receives every member's beats by direct lane or HTTP, so each tracks it locally.
 */
import type { Beat, MemberRecord } from '@muster/contracts';
import { type Identity, isSameIdentity, type Registration } from '@muster/membership';
import type { Access } from '@muster/service-host';

/** How long after a start members are given to connect their lanes again. Milliseconds. */
const START_MS = 20_000;

export class AuthenticatedMembers {
  private startEndsAtMs: number;
  private readonly claims = new Map<string, Identity & { readonly authorization: string }>();
  private readonly revoked = new Set<string>();
  private readonly sent = new Map<string, string | undefined>();

  constructor(
    private readonly access: Pick<Access, 'isOpen' | 'why'>,
    private readonly membersMax: number,
    private readonly nowMs: () => number,
  ) {
    this.startEndsAtMs = nowMs() + START_MS;
  }

  /** Records a beat whose credential was already verified for its node. */
  note({ nodeId, incarnation, service, httpUrl, tags }: Beat, authorization: string | undefined): void {
    if (this.sent.size < this.membersMax || this.sent.has(nodeId)) this.sent.set(nodeId, authorization);
    if (this.access.isOpen || authorization === undefined) return;
    const known = this.claims.get(nodeId);
    if (known === undefined && this.claims.size >= this.membersMax) return;
    if (known !== undefined && known.incarnation > incarnation) return;
    this.claims.set(nodeId, { incarnation, service, httpUrl, tags, authorization });
    this.revoked.delete(nodeId);
  }

  /** The `Authorization` of each member's last beat, also where no token is required. */
  get credentials(): ReadonlyMap<string, string | undefined> {
    return this.sent;
  }

  hasShown(nodeId: string, identity: Identity): boolean {
    const claim = this.claims.get(nodeId);
    return claim !== undefined && isSameIdentity(claim, identity);
  }

  isRevoked(nodeId: string): boolean {
    return this.revoked.has(nodeId);
  }

  /**
   * Whether the record matches an authenticated beat. Undefined if no token is required, or if this coordinator has
   * just started and the member has not reached it yet: gateways then keep what they knew, and open nothing new. For a
   * checked member, its `registration` says so: the bus cannot register one.
   */
  holds(record: MemberRecord, registration?: Registration): boolean | undefined {
    if (this.access.isOpen) return undefined;
    if (registration !== undefined) return registration.isAuthenticated;
    const claim = this.claims.get(record.nodeId);
    if (claim === undefined && this.nowMs() < this.startEndsAtMs) return undefined;
    return claim !== undefined && isSameIdentity(claim, record);
  }

  /** Checks the recorded credentials again. Call when the tokens change. */
  judgeAgain(): void {
    // End the startup grace period: what gateways remember may be based on a revoked token.
    this.startEndsAtMs = Number.NEGATIVE_INFINITY;
    for (const [nodeId, { authorization, service }] of this.claims) {
      if (this.access.why('agent', authorization, [{ nodeId, service }]) === null) continue;
      this.claims.delete(nodeId);
      this.revoked.add(nodeId);
    }
  }

  forget(nodeId: string): void {
    this.sent.delete(nodeId);
    this.claims.delete(nodeId);
    this.revoked.delete(nodeId);
  }
}
