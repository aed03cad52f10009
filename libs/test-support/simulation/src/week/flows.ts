/** The agent's counts of what a process takes in and sends to Kafka, fed with the counts of a step. */
import type { FlowInput, FlowOutput, TopicFlows } from '@muster/contracts';
import type { Work } from './services.js';

const EVERY_SECONDS = 5;

export class Flows {
  private inputs: FlowInput[] = [];
  private outputs: FlowOutput[] = [];
  private takenAt: number;

  constructor(private readonly startedAt: number) {
    this.takenAt = startedAt;
  }

  /** Counts work that has ended well, and has sent one record each to `topic`, if that is given. */
  add({ name, reads }: Work, count: number, topic: string | undefined): void {
    const input = this.inputs.find(({ of }) => of === name);
    if (input === undefined) this.inputs.push({ of: name, ...(reads && { topic: reads }), n: count });
    else input.n += count;
    if (topic === undefined) return;
    const output = this.outputs.find((other) => other.of === name && other.topic === topic);
    if (output === undefined) this.outputs.push({ topic, of: name, n: count });
    else output.n += count;
  }

  take(now: number): TopicFlows | undefined {
    const { inputs, outputs } = this;
    const seconds = now - this.takenAt;
    if (seconds < EVERY_SECONDS) return undefined;
    [this.takenAt, this.inputs, this.outputs] = [now, [], []];
    if (inputs.length === 0) return undefined;
    return { upMs: 1000 * (now - this.startedAt), spanMs: 1000 * seconds, inputs, outputs };
  }
}
