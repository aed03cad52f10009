/** Counts what the process takes in, and the Kafka records that it sends for each input. Its memory is bounded. */
import { FLOW_INPUTS_MAX, FLOW_OUTPUTS_MAX, type FlowInput, type FlowOutput, type TopicFlows } from '@muster/contracts';
import { hasContext, startingWork } from './context.js';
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
/** Further topics of one request are counted as sent outside of any work. */
const TOPICS_OF_REQUEST_MAX = 16;

let hasKafkaClient = false;

/** A process with a Kafka client reports its input also while it sends nothing, because that may be the fault. */
export const noteKafkaClient = (): void => void (hasKafkaClient = true);

export class FlowTable {
  /** The one in which the hooks of Kafka's producers count. */
  static current: FlowTable | null = null;
  private readonly inputs = new Map<string, { n: number; readonly topic: string | undefined }>();
  /** By input, and then by topic. */
  private readonly outputs = new Map<string, Map<string, number>>();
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
    if (isOutside) return this.addOutput('', topic, records);
    if (work.name !== undefined || work.isOver) return this.addOutput(work.name ?? '', topic, records);
    // A request learns its route when it ends.
    const sent = (work.sent ??= new Map<string, number>());
    if (sent.size < TOPICS_OF_REQUEST_MAX || sent.has(topic)) sent.set(topic, (sent.get(topic) ?? 0) + records);
    else this.addOutput('', topic, records);
  }

  addWork(name: string, work: Work, hasEndedWell: boolean): void {
    if (!hasKafkaClient) return;
    for (const [topic, records] of work.sent ?? []) this.addOutput(name, topic, records);
    work.sent = undefined;
    if (!hasEndedWell) return;
    const input = this.inputs.get(name);
    if (input !== undefined) input.n += work.records;
    else if (this.inputs.size < COUNTED_MAX) this.inputs.set(name, { n: work.records, topic: work.topic });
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

  private addOutput(input: string, topic: string, records: number): void {
    let byTopic = this.outputs.get(input);
    const counted = byTopic?.get(topic);
    if (counted === undefined && ++this.outputCount > COUNTED_MAX) return;
    if (byTopic === undefined) this.outputs.set(input, (byTopic = new Map<string, number>()));
    byTopic.set(topic, (counted ?? 0) + records);
    if (counted === undefined && this.sendingInputs.size < COUNTED_MAX) this.sendingInputs.add(input);
  }

  private listInputs(show: (route: string) => string): FlowInput[] {
    const sends = (name: string): number => Number(this.sendingInputs.has(name));
    return [...this.inputs]
      .sort(([nameA, a], [nameB, b]) => sends(nameB) - sends(nameA) || b.n - a.n)
      .slice(0, FLOW_INPUTS_MAX)
      .map(([name, { n, topic }]) => ({ of: show(name), ...(topic && { topic: shownTopic(topic) }), n }));
  }

  private listOutputs(show: (route: string) => string): FlowOutput[] {
    return [...this.outputs]
      .flatMap(([input, byTopic]) => {
        const owner = hasContext() ? { of: input && show(input) } : {};
        return Array.from(byTopic, ([topic, n]) => ({ topic: shownTopic(topic), ...owner, n }));
      })
      .filter(({ topic }) => topic !== '')
      .sort((a, b) => b.n - a.n);
  }
}
