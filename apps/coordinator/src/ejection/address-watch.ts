/** While this coordinator leads, it asks who answers at the addresses of members, and carries that into the agreed state. */
import { type Timer, TIMERS, type Timers, withinMs } from '@muster/base';
import { ADDRESS_PROOF_FROM, AddressProofs, PROOF_LIMIT_MS, type SingleCommand } from '@muster/membership';
import { addressProber, Reach } from '@muster/prober';
import { Inject, Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import { Detection, type ProofStep } from '../detection/detection.js';

const EVERY_MS = 1000;
/** Verdicts in one entry of the log. The others are still due in the next round. */
const VERDICTS_MAX = 500;

@Injectable()
export class AddressWatch implements OnModuleInit, OnModuleDestroy {
  private readonly proofs: AddressProofs;
  private timer: Timer | undefined;

  constructor(
    private readonly cluster: Cluster,
    @Inject(TIMERS) private readonly timers: Timers,
    detection: Detection,
    reach: Reach,
  ) {
    this.proofs = new AddressProofs({
      agreed: () => cluster.membership,
      nowMs: () => timers.nowMs(),
      ...addressProber(reach, PROOF_LIMIT_MS),
    });
    detection.withProof = this.withProof;
  }

  onModuleInit(): void {
    this.timer = this.timers.every(EVERY_MS, () => {
      if (this.isInCharge) this.propose(this.proofs.due(this.head()));
      else this.proofs.reset();
    });
  }

  onModuleDestroy(): void {
    this.timer?.cancel();
  }

  private readonly withProof: ProofStep = async (command, propose) => {
    if (!this.isInCharge) return propose((unchanged) => unchanged);
    const answered = Promise.withResolvers<void>();
    const proof = this.proofs.beforeJoin(command, answered.resolve);
    if (proof.waitMs > 0) await withinMs(answered.promise, proof.waitMs, { holdsProcess: false, timers: this.timers });
    const proposed = await propose(proof.stamped);
    void answered.promise.then(() => this.propose(proof.verdicts(this.head())));
    return proposed;
  };

  private get isInCharge(): boolean {
    return this.cluster.leaderState().isLeader && this.cluster.stateVersion >= ADDRESS_PROOF_FROM;
  }

  private head(): { term: number; atUnixMs: number } {
    return { term: this.cluster.leaderState().term, atUnixMs: Math.round(this.timers.nowUnixMs()) };
  }

  private propose(verdicts: readonly SingleCommand[]): void {
    if (verdicts.length === 0 || !this.isInCharge) return;
    void this.cluster.propose({ kind: 'many', ...this.head(), commands: verdicts.slice(0, VERDICTS_MAX) });
  }
}
