/** A leader that notes all that it says, and a second one that hears the same and loses records. */
import type { Beat, Problem } from '@muster/contracts';
import { type Input, MemoryLeader, type ProblemEdit, type Tick } from '@muster/problems';
import { SETTINGS } from '../harm/cluster.js';

type Report = Exclude<Input, Tick>;
type Evaluation = Parameters<MemoryLeader['tick']>[0];

export const LAPSES = ['a new leader', 'forgotten members', 'missed heartbeats', 'a full table'] as const;
export type Lapse = (typeof LAPSES)[number];

const MISSED_MS = 20_000;
/** More series than any table of a service holds. */
const FILLING_COUNT = 500;

export class Witness extends MemoryLeader {
  /** Holds each open problem of each evaluation, since any of them can be read on the page. */
  readonly shown: Problem[] = [];

  constructor(private readonly forgetful?: Forgetful) {
    super(SETTINGS);
  }

  override take(input: Report): void {
    super.take(input);
    this.forgetful?.take(input);
  }

  override tick(evaluation: Evaluation): readonly ProblemEdit[] {
    const edits = super.tick(evaluation);
    this.shown.push(...this.current.open);
    this.forgetful?.tick(evaluation);
    return edits;
  }
}

export class Forgetful {
  private leader = new Witness();
  private last: Evaluation | undefined;
  private leadsSinceUnixMs = 0;
  private missed = { service: '', untilMs: 0 };

  constructor(private readonly lapse: Lapse) {}

  get shown(): readonly Problem[] {
    return this.leader.shown;
  }

  /** Loses records now. A table is full from the start of each process. */
  forget(service: string): void {
    const { lapse, leader, last } = this;
    if (last === undefined) return;
    if (lapse === 'missed heartbeats') this.missed = { service, untilMs: last.nowMs + MISSED_MS };
    if (lapse === 'forgotten members') {
      const members = last.facts.members.filter((member) => member.service === service);
      leader.take({ kind: 'forget', nodeIds: members.map(({ nodeId }) => nodeId) });
    }
    if (lapse !== 'a new leader') return;
    this.leader = Object.assign(new Witness(), { state: leader.state, shown: leader.shown });
    this.leadsSinceUnixMs = last.nowUnixMs;
  }

  take(input: Report): void {
    if (input.kind !== 'beat') return this.leader.take(input);
    const { beat, nowMs } = input;
    if (beat.service === this.missed.service && nowMs <= this.missed.untilMs) return;
    this.leader.take(this.lapse === 'a full table' && beat.seq <= 2 ? { ...input, beat: fillTables(beat) } : input);
  }

  tick(evaluation: Evaluation): void {
    this.last = evaluation;
    const sinceUnixMs = Math.max(evaluation.facts.sinceUnixMs, this.leadsSinceUnixMs);
    this.leader.tick({ ...evaluation, facts: { ...evaluation.facts, sinceUnixMs } });
  }
}

/** Puts many healthy routes before the real ones. */
function fillTables(beat: Beat): Beat {
  const { results } = beat;
  const model = results?.durations?.find(({ of, failed }) => !of.includes('://') && !failed);
  if (results?.durations === undefined || model === undefined) return beat;
  const filling = Array.from({ length: FILLING_COUNT }, (_, at) => ({ ...model, of: `GET /page${at}` }));
  return { ...beat, results: { ...results, durations: [...filling, ...results.durations] } };
}
