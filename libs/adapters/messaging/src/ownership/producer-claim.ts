/**
 * Marks the topics for a cluster without coordinators. Its producers do that, because gateways need no Kafka there, and
 * a consumer alone puts nothing at stake.
 */
import { messageOf } from '@muster/base';
import type { Logger } from '@muster/contracts';
import type { FoundMark, Mark } from '../kafka/kafka-marks.js';
import type { Verdict } from '../shared/gate.js';
import { UNDECIDED } from './owner-rules.js';
import { RENEW_EVERY_MS } from './topic-claim.js';

/** Consumers of other clusters look at the mark every 2 s, and must have left before the first record comes. */
const NOTICE_MS = 4000;
/** The topic that carries the mark may not exist yet. */
const RETRY_MS = 1000;

export interface ProducerClaimParts {
  readonly write: (mark: Mark) => Promise<boolean>;
  readonly cluster: string;
  readonly logger: Logger;
  readonly nowMs?: () => number;
}

export class ProducerClaim {
  #writtenAtMs = -Infinity;
  #holdUntilMs: number | null = null;

  constructor(private readonly parts: ProducerClaimParts) {}

  /**
   * Writes or renews the mark of `owner`. Returns a verdict while a starting producer must hold its records back. That is
   * for a limited time, so that a Kafka that keeps no marks can still be used.
   */
  async judge(found: FoundMark, owner: string, current: Verdict): Promise<Verdict | null> {
    const nowMs = this.parts.nowMs?.() ?? performance.now();
    const isOwn = typeof found === 'object' && found.owner === owner;
    if (found !== 'none' && !isOwn) return null;
    // A mark vanishes with Kafka's data. Its owner writes it again, and must not have to race for it.
    if (current.state === 'refused' && !isOwn) return current;
    if (!isOwn) this.#holdUntilMs ??= nowMs + NOTICE_MS;
    if (nowMs - this.#writtenAtMs >= (isOwn ? RENEW_EVERY_MS : RETRY_MS)) {
      this.#writtenAtMs = nowMs;
      await this.#write(owner);
    }
    return current.state === 'undecided' && nowMs < (this.#holdUntilMs ?? 0) ? UNDECIDED : null;
  }

  async #write(owner: string): Promise<void> {
    const { write, cluster, logger } = this.parts;
    try {
      await write({ owner, cluster, clusterId: '' });
    } catch (error) {
      logger.debug({ error: messageOf(error) }, 'the Kafka topics cannot be marked now');
    }
  }
}
