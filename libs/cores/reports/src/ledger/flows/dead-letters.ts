/**
 * This file measures the good work that one Kafka handler loses to dead letters. They count as failures of the handler,
 * and meet the same rules, although the application goes on as if nothing had happened.
 */
import type { CountedError } from '@muster/contracts';
import { rankError } from '../caught-errors/service-errors.js';
import { sumBy } from '../window.js';
import { addFading, computeKeptShare } from '../../learning/fading-sum.js';
import { type FailedLoss, FailedWork, type FailureRules, type StoredFailures } from '../failed-work.js';
import type { Evidence } from '../table.js';
import { CAUGHT, CLEAR_SHARE, HANDFUL, LATELY } from '../../policy/index.js';
import type { PassedOn } from './passed-on.js';
import { nameTopicInput, type Period } from './period.js';

export interface DeadLetterLoss extends FailedLoss {
  readonly handler: string;
  /** The handler reads this topic. */
  readonly from: string;
  /** Most dead letters have lately gone to this topic. */
  readonly to: string;
  /** This is the error behind them. It is undefined if the handler or a call has failed, whose report has the error. */
  readonly counted: CountedError | undefined;
}

export interface StoredDeadLetters {
  readonly from: string;
  readonly failures: StoredFailures;
}

export class DeadLetters implements FailureRules {
  readonly goodPerMs = 0;
  private readonly account: FailedWork;
  private readonly lately = { count: 0, withError: 0 };
  private latest: Pick<DeadLetterLoss, 'handler' | 'to' | 'counted'> | undefined;

  constructor(
    private readonly from: string,
    stored?: StoredFailures,
  ) {
    this.account = new FailedWork('dead-letters', stored);
  }

  get stored(): StoredDeadLetters {
    return { from: this.from, failures: this.account.stored };
  }

  /** True if most of the handler's latest records have met an error. */
  get isFailing(): boolean {
    return this.lately.withError > this.lately.count / 2;
  }

  get loss(): DeadLetterLoss | undefined {
    const { latest, from } = this;
    const { loss } = this.account;
    return latest && loss && !loss.isDoubtful ? { ...loss, ...latest, from } : undefined;
  }

  /** A share that is usual for the handler drifts, so a small rise of it must last for minutes. */
  weigh(): Evidence {
    return this.account.usualShare < CAUGHT.familiarShare ? 'new' : 'replaced';
  }

  /** Takes a period that has just ended. Returns true if the dead letters have just been accepted as usual. */
  advance({ handled: byInput, errors, ms }: Period, passedOn: readonly PassedOn[]): boolean {
    const handled = byInput.get(nameTopicInput(this.from));
    const { count = 0, withError = 0 } = handled ?? {};
    if (count > 0) addFading(this.lately, { count, withError }, computeKeptShare(ms, LATELY.halfLifeMs));
    const deadCount = Math.min(
      withError,
      sumBy(passedOn, (sends) => sends.count),
    );
    const [most] = passedOn.toSorted((a, b) => b.count - a.count);
    if (handled !== undefined && most !== undefined) {
      // The errors of a few records may be reported in another period, so the last error then stays.
      const kept = deadCount < HANDFUL ? this.latest?.counted : undefined;
      const counted = findErrorBehind([...(errors.get(handled.name)?.values() ?? [])], deadCount) ?? kept;
      this.latest = { handler: handled.name, to: most.topic, counted };
    }
    return this.account.advance({ count, failed: deadCount, ms }, this);
  }
}

/**
 * An error must have hit enough records for a clear share of the dead letters. Of those, the one whose count fits best is
 * taken, because a handler may also log an error for every record.
 */
function findErrorBehind(errors: readonly CountedError[], deadCount: number): CountedError | undefined {
  const measureMisfit = ({ n }: CountedError): number => Math.round(Math.abs(Math.log2(n / deadCount)));
  return errors
    .filter(({ n }) => n >= CLEAR_SHARE * deadCount)
    .sort((a, b) => measureMisfit(a) - measureMisfit(b) || rankError(a) - rankError(b))[0];
}
