/** Counts the work that a process takes in, and the Kafka records that it sends for each input. Its memory is bounded. */
import type { FlowInput, FlowOutput, TopicFlows } from '@muster/contracts';
import type { ErrorTable } from './error-table.js';
import { FLOW_INPUTS_MAX, FLOW_OUTPUTS_MAX } from '../limits.js';
import type { Sight } from '../sight.js';
import type { CountedWork } from './counted-work.js';

const EVERY_MS = 5000;
/** One interval counts at most this many inputs, and as many outputs. */
const COUNTED_MAX = 256;
/**
 * A send that is not awaited may follow the end of its work. The send belongs to finished work only if that work began
 * this recently, because a timer keeps the context in which it was made for ever.
 */
const AFTER_START_MS = 10_000;
/** One piece of work remembers its sends to this many topics. Sends to further topics are counted at once. */
const TOPICS_OF_WORK_MAX = 16;

type Input = Record<'n' | 'failed' | 'withError', number> & { readonly topic: string | undefined };
type Output = Record<'n' | 'afterError', number>;

const isRecordWithError = ({ topic, hasMetError }: CountedWork): boolean => topic !== undefined && hasMetError;

export class FlowTable {
  private readonly inputs = new Map<string, Input>();
  /** Maps the name of an input, and then a topic, to the records sent. The name is empty outside of any work. */
  private readonly outputs = new Map<string, Map<string, Output>>();
  private readonly sendingInputs = new Set<string>();
  private outputCount = 0;

  constructor(
    private readonly sight: Sight,
    private readonly errors: Pick<ErrorTable, 'hasJustMetError'>,
    private takenAtMs: number,
  ) {}

  /** Counts records when the application sends them, whether or not the send will succeed. */
  addSent(topic: string, records: number, work: CountedWork | undefined, nowMs: number): void {
    const isOutside = work === undefined || (work.isOver && nowMs - work.startedMs > AFTER_START_MS);
    if (isOutside) return this.addOutput('', topic, records, this.errors.hasJustMetError(nowMs));
    // Such a send is counted at the end of its work, because a request learns its route only then, and the handler of
    // a record may log its error after the send.
    const waitsForEnd = !work.isOver && (work.name === undefined || work.topic !== undefined);
    if (!waitsForEnd) return this.addOutput(work.name ?? '', topic, records, isRecordWithError(work));
    const sent = (work.sent ??= new Map<string, number>());
    if (sent.size < TOPICS_OF_WORK_MAX || sent.has(topic)) sent.set(topic, (sent.get(topic) ?? 0) + records);
    else this.addOutput(work.name ?? '', topic, records);
  }

  /** Counts the records that work has sent, when that work ends. */
  addSentBy(name: string, work: CountedWork): void {
    if (work.sent === undefined || !this.sight.usesKafka()) return;
    for (const [topic, records] of work.sent) this.addOutput(name, topic, records, isRecordWithError(work));
    work.sent = undefined;
  }

  addWork(name: string, work: CountedWork, hasEndedWell: boolean): void {
    if (!this.sight.usesKafka()) return;
    this.addSentBy(name, work);
    if (!hasEndedWell && work.topic === undefined) return;
    let input = this.inputs.get(name);
    if (input === undefined && this.inputs.size >= COUNTED_MAX) return;
    if (input === undefined) this.inputs.set(name, (input = { n: 0, failed: 0, withError: 0, topic: work.topic }));
    if (hasEndedWell) input.n += work.records;
    else input.failed += work.records;
    if (isRecordWithError(work)) input.withError += work.records;
  }

  /** Ends the interval if it is due, and returns its counts. `show` gives the name under which a route may leave. */
  take(nowMs: number, show: (route: string) => string): TopicFlows | undefined {
    const spanMs = Math.round(nowMs - this.takenAtMs);
    if (spanMs < EVERY_MS) return undefined;
    this.takenAtMs = nowMs;
    const inputs = this.listInputs(show);
    const outputs = this.listOutputs(show);
    // A full list begins again, so that inputs which no longer send make room for those that do.
    if (this.sendingInputs.size >= COUNTED_MAX) this.sendingInputs.clear();
    this.inputs.clear();
    this.outputs.clear();
    this.outputCount = 0;
    if (inputs.length + outputs.length === 0) return undefined;
    return {
      upMs: Math.round(nowMs),
      spanMs,
      inputs,
      outputs: outputs.slice(0, FLOW_OUTPUTS_MAX),
      ...(outputs.length > FLOW_OUTPUTS_MAX && { isTruncated: true }),
    };
  }

  private addOutput(input: string, topic: string, records: number, isAfterError = false): void {
    let byTopic = this.outputs.get(input);
    const counted = byTopic?.get(topic);
    if (counted === undefined && ++this.outputCount > COUNTED_MAX) return;
    if (byTopic === undefined) this.outputs.set(input, (byTopic = new Map<string, Output>()));
    const output = counted ?? { n: 0, afterError: 0 };
    output.n += records;
    if (isAfterError) output.afterError += records;
    if (counted === undefined) byTopic.set(topic, output);
    if (counted === undefined && this.sendingInputs.size < COUNTED_MAX) this.sendingInputs.add(input);
  }

  private listInputs(show: (route: string) => string): FlowInput[] {
    const sends = (name: string): number => Number(this.sendingInputs.has(name));
    return [...this.inputs]
      .sort(([nameA, a], [nameB, b]) => sends(nameB) - sends(nameA) || b.n - a.n)
      .slice(0, FLOW_INPUTS_MAX)
      .map(([name, { n, failed, withError, topic }]) => ({
        of: show(name),
        ...(topic && { topic: this.sight.names.showTopic(topic) }),
        n,
        ...(failed > 0 && { failed }),
        ...(withError > 0 && { withError }),
      }));
  }

  private listOutputs(show: (route: string) => string): FlowOutput[] {
    return [...this.outputs]
      .flatMap(([input, byTopic]) => {
        const owner = this.sight.hasContext() ? { of: input && show(input) } : {};
        return Array.from(byTopic, ([topic, { n, afterError }]) => ({
          topic: this.sight.names.showTopic(topic),
          ...owner,
          n,
          ...(afterError > 0 && { afterError }),
        }));
      })
      .filter(({ topic }) => topic !== '')
      .sort((a, b) => b.n - a.n);
  }
}
