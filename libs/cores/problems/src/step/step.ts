/** The one loop from reports and facts to edits of the problem state. Coordinators, the simulation, tests and replays run it. */
import type { Beat, ExitReport, Problem } from '@muster/contracts';
import { type PodReport, Reports, type StoredBaselines } from '@muster/reports';
import type { Facts } from '../input/facts.js';
import { recurringEdits } from '../silences/recurring.js';
import { upkeep, withLastNotes } from '../silences/upkeep.js';
import type { TrackedProblem } from '../state/conditions.js';
import { historyEdits } from '../state/past-problems.js';
import { edited, type ProblemEdit, type ProblemState } from '../state/problem-state.js';
import { redacted } from '../state/quoted-texts.js';
import { type Findings, review, type Reviewing, withPresent } from '../state/review.js';
import type { Stages } from '../text/explanation.js';
import { diagnose, NOTHING_CARRIED } from './diagnose.js';

/** Evaluates the problems. Only a leader does. */
export interface Tick extends Reviewing {
  readonly kind: 'tick';
  readonly nowMs: number;
  readonly facts: Omit<Facts, 'reports' | 'nowUnixMs'>;
  readonly stored: ProblemState;
}

/** Plain data, so that it can be recorded. */
export type Input =
  | { readonly kind: 'beat'; readonly nowMs: number; readonly beat: Beat }
  | { readonly kind: 'exit'; readonly nowMs: number; readonly exit: ExitReport }
  | { readonly kind: 'pod'; readonly pod: PodReport }
  /** What this coordinator had learned before its restart. */
  | { readonly kind: 'baselines'; readonly nowMs: number; readonly stored: StoredBaselines }
  /** These nodes are no longer watched. */
  | { readonly kind: 'forget'; readonly nodeIds: readonly string[] }
  | { readonly kind: 'election' }
  | Tick;

/** What a coordinator knows besides the stored problem state. */
export class StepState {
  readonly reports = new Reports();
  carried = NOTHING_CARRIED;
  /** Gets what each stage has made, at every evaluation. */
  onStages: ((stages: Stages) => void) | undefined;
  /** The open problems with their current text. */
  present: readonly TrackedProblem[] = [];
  /** Open problems beyond the limit of the problem state. */
  omitted: readonly Problem[] = [];

  /** `redact` cleans what problems quote of applications. */
  constructor(readonly redact: (text: string) => string = (text) => text) {}
}

const NO_EDITS: readonly ProblemEdit[] = [];

/** Changes `state`, and returns the edits to store. A failed write needs no retry: the next tick computes them again. */
export function step(state: StepState, input: Input): readonly ProblemEdit[] {
  switch (input.kind) {
    case 'tick':
      return evaluate(state, input);
    case 'beat':
      state.reports.takeBeat(input.beat, input.nowMs);
      break;
    case 'exit':
      state.reports.takeExit(input.exit, input.nowMs);
      break;
    case 'pod':
      state.reports.takePod(input.pod);
      break;
    case 'baselines':
      state.reports.baselines.restore(input.stored, input.nowMs);
      break;
    case 'forget':
      state.reports.forget(input.nodeIds);
      break;
    case 'election':
      [state.carried, state.present, state.omitted] = [NOTHING_CARRIED, [], []];
  }
  return NO_EDITS;
}

function evaluate(state: StepState, tick: Tick): readonly ProblemEdit[] {
  const { stored, nowUnixMs, nowMs } = tick;
  const facts = { ...tick.facts, nowUnixMs, reports: state.reports.view(nowMs) };
  const { carried, stages, ...findings } = diagnose(facts, withPresent(stored, state.present).open, state.carried);
  state.carried = carried;
  state.onStages?.(stages);
  const before = { state: stored, present: state.present, nowUnixMs };
  const edits = withLastNotes(takeFindings(state, findings, { ...tick, sinceUnixMs: facts.sinceUnixMs }), before);
  const closing = edits.flatMap((edit) => (edit.kind === 'close' ? redacted(edit.problem, state.redact) : []));
  return [
    ...edits,
    ...upkeep({ state: edited(stored, edits), present: state.present, nowUnixMs }),
    ...recurringEdits(stored, closing),
    ...historyEdits(stored, closing, nowUnixMs),
  ];
}

/** The second half of a tick, also for findings that need no facts, such as the loss of the majority. */
export function takeFindings(
  state: StepState,
  findings: Findings,
  context: Reviewing & Pick<Tick, 'stored'>,
): readonly ProblemEdit[] {
  const found = findings.found.map((finding) => redacted(finding, state.redact));
  const { edits, present, omitted } = review(context.stored, { ...findings, found }, state.present, context);
  [state.present, state.omitted] = [present, omitted];
  return edits;
}
