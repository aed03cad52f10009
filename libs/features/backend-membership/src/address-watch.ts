/** Asks who answers at the addresses of members, where gateways keep them. */
import { withinMs } from '@muster/base';
import { AddressProofs, PROOF_LIMIT_MS, type SingleCommand } from '@muster/membership';
import { addressProber, type Reach } from '@muster/prober';
import { TERM } from '@muster/sightings';
import type { AgreedMembers } from './agreed-members.js';

const head = (): { term: number; atUnixMs: number } => ({ term: TERM, atUnixMs: Date.now() });

export class AddressWatch {
  private readonly proofs: AddressProofs;

  constructor(
    private readonly agreed: AgreedMembers,
    reach: Reach,
  ) {
    this.proofs = new AddressProofs({
      agreed: () => agreed.membership,
      nowMs: () => performance.now(),
      ...addressProber(reach, PROOF_LIMIT_MS),
    });
  }

  /** Proposes what `draft` returns, once it is known who answers at the addresses that it announces. */
  async proposeWithProof(draft: () => readonly SingleCommand[]): Promise<void> {
    const commands = draft();
    if (commands.length === 0) return;
    const answered = Promise.withResolvers<void>();
    const proof = this.proofs.beforeJoin({ kind: 'many', ...head(), commands }, answered.resolve);
    if (proof.waitMs > 0) await withinMs(answered.promise, proof.waitMs, { holdsProcess: false });
    // A member whose first heartbeat has come meanwhile waits for the next round, and so for its own proof.
    const asked = new Set(commands.flatMap((command) => ('nodeId' in command ? [command.nodeId] : [])));
    const isAsked = (command: SingleCommand): boolean => command.kind !== 'join' || asked.has(command.nodeId);
    await this.agreed.propose(() => draft().filter(isAsked).map(proof.stamped));
    await this.propose(proof.verdicts(head()));
  }

  /** Only one gateway is in charge, because an address may lead to another process from each, and they would take turns. */
  async review(isInCharge: boolean): Promise<void> {
    if (isInCharge) await this.propose(this.proofs.due(head()));
    else this.proofs.reset();
  }

  private async propose(verdicts: readonly SingleCommand[]): Promise<void> {
    if (verdicts.length > 0) await this.agreed.propose(() => verdicts);
  }
}
