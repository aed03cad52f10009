/** Simulates services whose work ends well. It may meet errors and send to topics, and members report that as agents do. */
import type { CountedError, ErrorCount, FlowInput, FlowOutput, Results } from '@muster/contracts';
import { World } from './world.js';

export interface Step {
  /** Requests, records or runs per second, on all members together. */
  rate: number;
  topic?: string;
  /** Maps each topic to the share of the work that sends a record to it. */
  sends?: Record<string, number>;
  errors?: readonly (Omit<CountedError, 'n'> & { share: number; onlyOn?: string })[];
  /** This share of the records meets the error, and goes to that topic instead of those in `sends`. */
  passesOn?: { topic: string; share: number; error: Omit<CountedError, 'n'> };
  /** With this field, the step is an operation on that database. */
  to?: string;
}

/** The name for sends outside of any work. */
export const TIMER = '';
const REPORT_SECONDS = 5;

export class PipelineWorld extends World {
  /** The current steps, by the name of the service and then by route or handler. */
  readonly steps: Record<string, Record<string, Step>> = {};
  /** Further results that all members of a service report. */
  readonly results: Record<string, Partial<Results>> = {};
  /** If false, the agents do not know for which work they send, as before Node 24. */
  hasContext = true;
  /** If true, the errors come one heartbeat after the flows of the same work. */
  areErrorsLate = false;
  second = 0;
  private readonly lateErrors = new Map<string, Results['errors']>();

  constructor(
    services: Record<string, Record<string, Step>>,
    memberCount = 1,
    private seed = 1,
  ) {
    super();
    for (const [service, steps] of Object.entries(services)) {
      this.add(service, memberCount, { tags: { version: '1.0.0' } });
      this.steps[service] = structuredClone(steps);
    }
  }

  change(service: string, name: string, step: Partial<Step>): void {
    const steps = this.steps[service]!;
    steps[name] = { rate: 0, ...steps[name], ...step };
  }

  /** Replaces all members of a service by new ones. */
  deploy(service: string, version: string): void {
    const old = this.listRunning(service);
    this.add(service, old.length, { tags: { version }, changedAtUnixMs: this.nowUnixMs });
    this.set(old, 'LEFT');
    for (const nodeId of old) this.stopHeartbeats(nodeId);
  }

  override run(seconds: number, stepSeconds = 1): void {
    for (let passed = 0; passed < seconds; passed += stepSeconds) {
      this.second += stepSeconds;
      for (const service of Object.keys(this.steps))
        for (const [index, nodeId] of this.listRunning(service).entries()) {
          const isDue = (this.second + index) % REPORT_SECONDS < stepSeconds;
          const results = { count: 1, failed: 0, ...this.results[service], ...(isDue && this.count(service, nodeId)) };
          if (this.areErrorsLate) {
            const earlier = this.lateErrors.get(nodeId);
            this.lateErrors.set(nodeId, results.errors);
            results.errors = earlier;
          }
          const seq = 1 + (this.nowUnixMs - this.members.get(nodeId)!.changedAtUnixMs) / 1000;
          this.report(nodeId, { intervalMs: 1000 * stepSeconds, seq, results });
        }
      super.run(stepSeconds, stepSeconds);
    }
  }

  /** The random numbers come from Park and Miller's generator. */
  readonly random = (): number => (this.seed = (this.seed * 48_271) % 2_147_483_647) / 2_147_483_647;

  private listRunning(service: string): string[] {
    return [...this.members.values()].flatMap((member) =>
      member.service === service && member.status !== 'LEFT' ? member.nodeId : [],
    );
  }

  private count(service: string, nodeId: string): Partial<Results> {
    const counts: ErrorCount[] = [];
    const inputs: FlowInput[] = [];
    const outputs: FlowOutput[] = [];
    for (const [of, { rate, topic, sends = {}, errors = [], passesOn, to }] of Object.entries(this.steps[service]!)) {
      const n = this.drawArrivals((REPORT_SECONDS * rate) / this.listRunning(service).length);
      if (n === 0) continue;
      const met = errors.map(({ share, onlyOn = nodeId, ...error }) => ({
        ...error,
        n: onlyOn === nodeId ? this.drawPart(n, share) : 0,
      }));
      const withError = this.drawPart(n, passesOn?.share ?? 0);
      if (passesOn) met.push({ ...passesOn.error, n: withError });
      if (of !== TIMER) counts.push({ of, to, n, errors: met.filter((error) => error.n > 0) });
      if (of !== TIMER && to === undefined) inputs.push({ of, topic, n, ...(withError > 0 && { withError }) });
      const owner = this.hasContext && { of };
      if (passesOn) outputs.push({ topic: passesOn.topic, n: withError, afterError: withError, ...owner });
      for (const [sentTo, share] of Object.entries(sends))
        outputs.push({ topic: sentTo, n: this.drawPart(n - withError, share), ...owner });
    }
    const interval = { upMs: 1000 * this.second, spanMs: 1000 * REPORT_SECONDS };
    const flows = { ...interval, inputs, outputs: outputs.filter(({ n }) => n > 0) };
    return { errors: { ...interval, counts }, ...(inputs.length + flows.outputs.length > 0 && { flows }) };
  }

  private drawArrivals(mean: number): number {
    let count = 0;
    for (let at = -Math.log(this.random()); at < mean; at -= Math.log(this.random())) count += 1;
    return count;
  }

  private drawPart(count: number, share: number): number {
    if (share === 0 || share === 1) return share * count;
    return Array.from({ length: count }, this.random).filter((value) => value < share).length;
  }
}
