/** A member of one of the week's services. It also reports its caught errors, its Kafka flows and its subscriptions. */
import type { Beat } from '@muster/contracts';
import type { Period } from './calendar.js';
import { ErrorTallies } from './error-counts.js';
import { Flows } from './flows.js';
import { type Batch, failureIn, Member } from './member.js';
import { type Call, ERROR_REPLY, isHandler, SERVICES, type Work } from './services.js';

export class ServiceMember extends Member {
  private readonly errors = new ErrorTallies(this.startedAt);
  private readonly work = SERVICES[this.record.service]!.work;
  private readonly flows = this.work.some(({ reads, sends }) => reads ?? sends) ? new Flows(this.startedAt) : undefined;
  private readonly subscriptions = this.work.map(({ digest = '' }) => digest).join('');

  madeCalls({ write }: Call, to: string, batch: Batch, now: number): void {
    this.called(to, batch, now);
    if (write !== undefined && batch.answer === 200 && batch.met === undefined)
      this.errors.addWrites(to, write, batch.count);
  }

  finished(work: Work, batch: Batch, now: number): void {
    const { count, answer, met } = batch;
    this.worked(work.name, batch, now);
    if (failureIn(batch) !== undefined || typeof answer !== 'number') return;
    const isErrorReply = answer >= 400 && isHandler(work.name);
    this.errors.add(work.name, count, answer, met ?? (isErrorReply ? ERROR_REPLY : undefined));
    if (answer < 400) this.flows?.add(work, count, topicOf(work, batch));
  }

  override beat(step: Period, state?: Beat['state']): Beat {
    const beat = super.beat(step, state);
    const [errors, flows] = [this.errors.take(step.until), this.flows?.take(step.until)];
    if (beat.results === undefined) return beat;
    if (errors !== undefined) beat.results.errors = errors;
    if (flows !== undefined) beat.results.flows = flows;
    if (this.subscriptions !== '') beat.results.subscriptions = this.subscriptions;
    return beat;
  }
}

/** The topic to which each piece of that work has sent a record. */
export const topicOf = ({ sends }: Work, { answer, sendsTo = sends }: Batch): string | undefined =>
  answer === 200 ? (sendsTo ?? undefined) : undefined;
