/** What the leader proposes so that the agreed state knows which members have shown a token. Reads no clock. */
import type { Exclusion, Reason } from '@muster/contracts';
import type { Command, ReviewCommand, SingleCommand } from './command.js';
import { exclusionOf, type Identity, isSameIdentity } from './exclusion.js';
import { exclusionReason } from './exclusion-book.js';
import { isGone, type Member, type TokenState } from './member.js';
import type { Membership } from './membership.js';

/** What one coordinator knows of the tokens of members. */
export interface TokenEvidence {
  areTokensRequired(): boolean;
  /** Whether exactly this process came with a token that is still valid. */
  hasShown(nodeId: string, identity: Identity): boolean;
  /** Whether the token with which the node came has been withdrawn. */
  isRevoked(nodeId: string): boolean;
}

export const NO_TOKENS: TokenEvidence = {
  areTokensRequired: () => false,
  hasShown: () => false,
  isRevoked: () => false,
};

/** A member that already gets requests has this long to connect again after tokens are introduced or replaced. */
export const TOKEN_GRACE_MS = 20_000;

type Agreed = Pick<Membership, 'all' | 'exclusions'>;
type Head = Pick<ReviewCommand, 'term' | 'atUnixMs'>;

export class Reviews {
  /** Since when a member that is not excluded has lacked a token. By node id. */
  private doubtedSinceMs = new Map<string, number>();

  constructor(private readonly evidence: TokenEvidence) {}

  /** Adds the token to each `join` and `describe`, so that no stranger gets a request between two entries. */
  stamped(command: Command): Command {
    if (!this.evidence.areTokensRequired() || command.kind === 'published') return command;
    if (command.kind !== 'many') return this.stampedSingle(command);
    return { ...command, commands: command.commands.map((single) => this.stampedSingle(single)) };
  }

  /** The members whose token or exclusion is out of date. Call it regularly while leading. */
  due(agreed: Agreed, head: Head, nowMs: number): ReviewCommand[] {
    const doubted = new Map<string, number>();
    const commands: ReviewCommand[] = [];
    for (const member of agreed.all()) {
      const { record } = member;
      const { nodeId, incarnation } = record;
      let token = this.tokenOf(member);
      if (token === 'doubted') {
        const sinceMs = this.doubtedSinceMs.get(nodeId) ?? nowMs;
        doubted.set(nodeId, sinceMs);
        token = nowMs - sinceMs >= TOKEN_GRACE_MS ? 'missing' : member.token;
      }
      if (token === member.token && !agreed.exclusions.isOutdated(member)) continue;
      const excluded = exclusionOf(
        record,
        agreed.exclusions.environmentOf(record.service),
        token,
        member.foreignAddress,
      );
      const reason = reasonOf(member, token, excluded);
      const seen = { nodeId, incarnation, index: record.index };
      commands.push({ kind: 'review', ...head, ...seen, reason, ...(token !== undefined && { token }) });
    }
    this.doubtedSinceMs = doubted;
    return commands;
  }

  /** Call when leadership is lost, so that the next term begins with the full time of grace. */
  reset(): void {
    this.doubtedSinceMs.clear();
  }

  private tokenOf({ record, token, registration }: Member): TokenState | 'doubted' | undefined {
    const { evidence } = this;
    if (!evidence.areTokensRequired()) return token === 'missing' ? undefined : token;
    if (isGone(record.status) || (token === 'shown' && !evidence.isRevoked(record.nodeId))) return token;
    if (registration?.isAuthenticated ?? evidence.hasShown(record.nodeId, record)) return 'shown';
    return token === 'missing' ? token : 'doubted';
  }

  private stampedSingle(command: SingleCommand): SingleCommand {
    if (command.kind !== 'join' && command.kind !== 'describe') return command;
    const { nodeId, incarnation, profile } = command;
    return { ...command, token: this.evidence.hasShown(nodeId, { ...profile, incarnation }) ? 'shown' : 'missing' };
  }
}

function reasonOf(member: Member, token: TokenState | undefined, excluded: Exclusion | undefined): Reason {
  if (token === member.token && excluded?.detail === member.record.excluded?.detail) return { kind: 'rejudged' };
  return token === 'shown' && excluded === undefined ? { kind: 'token-shown' } : exclusionReason({ excluded });
}

/**
 * Returns a heartbeat that came without a token as it counts, or null if it does not count. Such a heartbeat shows that
 * a running member with a token is alive, and can neither replace that member nor change what it announces.
 */
export function unsignedBeat<B extends Identity & { readonly nodeId: string }>(
  beat: B,
  member: Member | undefined,
  evidence: TokenEvidence,
): B | null {
  if (!evidence.areTokensRequired() || member?.token !== 'shown' || isGone(member.record.status)) return beat;
  const { record } = member;
  if (beat.incarnation < record.incarnation || isSameIdentity(beat, record)) return beat;
  if (evidence.hasShown(beat.nodeId, beat)) return beat;
  const { incarnation, service, httpUrl, tags } = record;
  return beat.incarnation === incarnation ? { ...beat, service, httpUrl, tags } : null;
}
