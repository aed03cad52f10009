/** The background work of the history: a confirmation each minute, and expiry each hour. */
import type { ClusterStatus, Logger } from '@muster/contracts';
import { CONFIRM_EVERY_MS } from '@muster/history';
import type { BeforeApplicationShutdown, OnApplicationBootstrap } from '@nestjs/common';
import type { Database } from '../database/database.js';
import { reasonOf } from '../database/error-facts.js';
import { confirmHistory, reconcileHistory, sourceOf } from './confirm-history.js';
import { expireHistory } from './expire-history.js';

export interface HistoryKeeperParts {
  readonly database: Database;
  readonly status: () => Promise<ClusterStatus>;
  /** 0 keeps everything; null leaves it to the database. */
  readonly keepDays: number | null;
  readonly logger: Logger;
}

const EXPIRE_EVERY_ROUNDS = 60;
/** The first expiry waits, which leaves time to correct a mistyped retention. */
const FIRST_EXPIRY_ROUND = 10;

export class HistoryKeeper implements OnApplicationBootstrap, BeforeApplicationShutdown {
  private timer: NodeJS.Timeout | undefined;
  private roundCount = 0;
  /** The group that the previous round confirmed; null after a gap, in which events may have been lost. */
  private confirmedSource: string | null = null;
  /** The members that were DOWN in the previous round. Their outages end when they are removed, which may have no event. */
  private downNodeIds: readonly string[] = [];
  private isFailing = false;

  constructor(private readonly parts: HistoryKeeperParts) {}

  onApplicationBootstrap(): void {
    this.timer = setInterval(() => void this.round(), CONFIRM_EVERY_MS).unref();
  }

  beforeApplicationShutdown(): void {
    clearInterval(this.timer);
  }

  /** Never rejects. */
  async round(): Promise<void> {
    const isExpiryDue = ++this.roundCount % EXPIRE_EVERY_ROUNDS === FIRST_EXPIRY_ROUND;
    await this.confirm();
    if (isExpiryDue) await this.expire();
  }

  private async confirm(): Promise<void> {
    const { database, logger } = this.parts;
    const before = this.confirmedSource;
    this.confirmedSource = null;
    try {
      const status = await this.parts.status();
      const now = new Date();
      if (!(await confirmHistory(database, status, now))) return;
      const isOneRemoved = this.downNodeIds.some((nodeId) => !Object.hasOwn(status.membership, nodeId));
      if (before !== sourceOf(status) || isOneRemoved) await reconcileHistory(database, status, now);
      this.downNodeIds = Object.values(status.membership).flatMap((member) =>
        member.status === 'DOWN' ? member.nodeId : [],
      );
      this.confirmedSource = sourceOf(status);
      this.isFailing = false;
    } catch (error) {
      if (!this.isFailing)
        logger.warn(
          { error: reasonOf(error) },
          'the history cannot be confirmed: time since the last event counts as unknown',
        );
      this.isFailing = true;
    }
  }

  private async expire(): Promise<void> {
    const { database, keepDays, logger } = this.parts;
    try {
      const rows = await expireHistory(database, keepDays);
      if (rows > 0) logger.info({ rows }, 'old history was deleted; consumer.historyKeepDays sets how long it is kept');
    } catch (error) {
      logger.warn({ error: reasonOf(error) }, 'old history could not be deleted; trying again in an hour');
    }
  }
}
