/** Counts what the process takes in, and the Kafka records that it sends for each input. Its memory is bounded. */
import { FLOW_INPUTS_MAX, FLOW_OUTPUTS_MAX, type FlowInput, type FlowOutput, type TopicFlows } from '@muster/contracts';
import { hasContext, startingWork } from './context.js';
import { ErrorTable } from './error-table.js';
import { shownTopic } from './work-names.js';
import type { Work } from './work.js';

const EVERY_MS = 5000;
/** Further inputs and outputs of one interval are not counted. */
const COUNTED_MAX = 256;
/**
 * A send that is not awaited may follow the end of its work. A timer keeps the context in which it was made for ever,
 * so the send belongs to finished work only if that work began this recently.
 */
const AFTER_START_MS = 10_000;
/** Further topics of one request are counted as sent outside of any work, and those of a record as sent without an error. */
const TOPICS_OF_REQUEST_MAX = 16;

type Input = Record<'n' | 'failed' | 'withError', number> & { readonly topic: string | undefined };
type Output = Record<'n' | 'afterError', number>;

const isRecordWithError = ({ topic, hasMetError }: Work): boolean => topic !== undefined && hasMetError;

let hasKafkaClient = false;

/** A process with a Kafka client reports its input also while it sends nothing, because that may be the fault. */
export const noteKafkaClient = (): void => void (hasKafkaClient = true);

export const usesKafka = (): boolean => hasKafkaClient;

export class FlowTable {
  /** The one in which the hooks of Kafka's producers count. */
  static current: FlowTable | null = null;
  private readonly inputs = new Map<string, Input>();
  /** By input, and then by topic. */
  private readonly outputs = new Map<string, Map<string, Output>>();
  private readonly sendingInputs = new Set<string>();
  private outputCount = 0;
  private takenAtMs: number;

  constructor(private readonly nowMs: () => number) {
    this.takenAtMs = nowMs();
  }

  /** Call it in the context of the application's `send`, whether or not that will succeed. */
  addSent(topic: string, records: number): void {
    const work = startingWork();
    const isOutside = work === undefined || (work.isOver && this.nowMs() - work.startedMs > AFTER_START_MS);
    if (isOutside) return this.addOutput('', topic, records, ErrorTable.current?.hasJustMetError(performance.now()));
    // A request learns its route only when it ends, and a record's handler may log its error after the send.
    const waitsForEnd = !work.isOver && (work.name === undefined || work.topic !== undefined);
    if (!waitsForEnd) return this.addOutput(work.name ?? '', topic, records, isRecordWithError(work));
    const sent = (work.sent ??= new Map<string, number>());
    if (sent.size < TOPICS_OF_REQUEST_MAX || sent.has(topic)) sent.set(topic, (sent.get(topic) ?? 0) + records);
    else this.addOutput(work.name ?? '', topic, records);
  }

  addWork(name: string, work: Work, hasEndedWell: boolean): void {
    if (!hasKafkaClient) return;
    const hasError = isRecordWithError(work);
    for (const [topic, records] of work.sent ?? []) this.addOutput(name, topic, records, hasError);
    work.sent = undefined;
    if (!hasEndedWell && work.topic === undefined) return;
    let input = this.inputs.get(name);
    if (input === undefined && this.inputs.size >= COUNTED_MAX) return;
    if (input === undefined) this.inputs.set(name, (input = { n: 0, failed: 0, withError: 0, topic: work.topic }));
    input[hasEndedWell ? 'n' : 'failed'] += work.records;
    if (hasError) input.withError += work.records;
  }

  /** Nothing between two turns. `show` gives the name under which a route may leave the process. */
  take(show: (route: string) => string): TopicFlows | undefined {
    const nowMs = this.nowMs();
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
        ...(topic && { topic: shownTopic(topic) }),
        n,
        ...(failed > 0 && { failed }),
        ...(withError > 0 && { withError }),
      }));
  }

  private listOutputs(show: (route: string) => string): FlowOutput[] {
    return [...this.outputs]
      .flatMap(([input, byTopic]) => {
        const owner = hasContext() ? { of: input && show(input) } : {};
        return Array.from(byTopic, ([topic, { n, afterError }]) => ({
          topic: shownTopic(topic),
          ...owner,
          n,
          ...(afterError > 0 && { afterError }),
        }));
      })
      .filter(({ topic }) => topic !== '')
      .sort((a, b) => b.n - a.n);
  }
}
