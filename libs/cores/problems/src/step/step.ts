/**
 * Takes reports and facts, and returns the edits to the stored problems.
 *
 * Coordinators, the simulation, tests and replays all run this same loop, so they reach the same verdicts.
 */
import type { Beat, ExitReport, Problem, RunReport } from '@muster/contracts';
import { type PodReport, Reports, type StoredBaselines } from '@muster/reports';
import type { Facts } from '../input/facts.js';
import { rememberClosingWarnings } from '../silences/recurring.js';
import { updateSilences, keepLastNotes } from '../silences/upkeep.js';
import type { TrackedProblem } from '../state/conditions.js';
import { buildHistoryEdits } from '../state/past-problems.js';
import { Peaks } from '../state/peaks.js';
import { edited, isSameProblem, type ProblemEdit, type ProblemState } from '../state/problem-state.js';
import { redacted } from '../state/quoted-texts.js';
import { mapEnds } from '../state/resolution.js';
import { type Findings, review, type ReviewContext, withPresent } from '../state/review.js';
import { Totals } from '../state/totals.js';
import type { Stages } from '../text/explanation.js';
import { collectCoverageFacts } from './coverage-facts.js';
import { diagnose, NOTHING_CARRIED } from './diagnose.js';

/** A tick asks for one evaluation of the problems. Only the leading coordinator sends ticks. */
export interface Tick extends ReviewContext {
  readonly kind: 'tick';
  readonly nowMs: number;
  readonly facts: Omit<Facts, 'reports' | 'nowUnixMs' | 'endedAtUnixMs'>;
  readonly stored: ProblemState;
}

/** Every input is plain data, so that it can be recorded and replayed. */
export type Input =
  /** Only jobs need the wall time. */
  | { readonly kind: 'beat'; readonly nowMs: number; readonly nowUnixMs?: number; readonly beat: Beat }
  | { readonly kind: 'exit'; readonly nowMs: number; readonly nowUnixMs?: number; readonly exit: ExitReport }
  | { readonly kind: 'run'; readonly nowMs: number; readonly nowUnixMs: number; readonly run: RunReport }
  | { readonly kind: 'pod'; readonly pod: PodReport }
  /** This input restores the baselines that the coordinator had learned before its restart. */
  | { readonly kind: 'baselines'; readonly nowMs: number; readonly stored: StoredBaselines }
  /** This input drops the reports of nodes that are no longer members. */
  | { readonly kind: 'forget'; readonly nodeIds: readonly string[] }
  | { readonly kind: 'election' }
  | Tick;

/** Holds what a coordinator keeps in memory only, in addition to the replicated problems. */
export class StepState {
  readonly reports = new Reports();
  carried = NOTHING_CARRIED;
  /** If set, this function is called after every evaluation with the result of each stage. */
  onStages: ((stages: Stages) => void) | undefined;
  /**
   * Holds the open problems as the last evaluation found them. The replicated state instead holds each problem as it
   * was at its worst.
   */
  present: readonly TrackedProblem[] = [];
  /**
   * Maps the key of each present problem to the time at which an evaluation last found it. A problem that stays open
   * for lack of facts keeps its earlier time.
   */
  foundAtUnixMs: ReadonlyMap<string, number> = new Map();
  /** Holds the open problems for which the replicated state has no room. */
  omitted: readonly Problem[] = [];
  /** Maps the key of each problem that has not closed to the work that it has lost. */
  totals = new Map<string, Totals>();
  peaks = new Peaks();

  /** `redact` removes secrets from the errors and routes that a problem quotes. */
  constructor(readonly redact: (text: string) => string = (text) => text) {}
}

const NO_EDITS: readonly ProblemEdit[] = [];

/**
 * Applies an input to `state`, and returns the edits to store. If storing them fails, the caller need not retry,
 * because the next tick computes the edits again.
 */
export function step(state: StepState, input: Input): readonly ProblemEdit[] {
  switch (input.kind) {
    case 'tick':
      return evaluate(state, input);
    case 'beat':
      state.reports.takeBeat(input.beat, input.nowMs, input.nowUnixMs);
      break;
    case 'exit':
      state.reports.takeExit(input.exit, input.nowMs, input.nowUnixMs);
      break;
    case 'run':
      state.reports.takeRun(input.run, input.nowMs, input.nowUnixMs);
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
      state.reports.forgetCoverage();
      state.carried = NOTHING_CARRIED;
      state.present = [];
      state.foundAtUnixMs = new Map();
      state.omitted = [];
      state.totals = new Map();
      state.peaks = new Peaks();
  }
  return NO_EDITS;
}

function evaluate(state: StepState, tick: Tick): readonly ProblemEdit[] {
  const { stored, nowUnixMs, nowMs } = tick;
  state.reports.judgePrograms(nowUnixMs);
  const facts = { ...tick.facts, nowUnixMs, reports: state.reports.view(nowMs), endedAtUnixMs: mapEnds(stored) };
  const { open } = withPresent(stored, state.present);
  state.reports.coverage.advance(collectCoverageFacts(facts, state.reports, open), nowMs);
  const { carried, stages, context, ...findings } = diagnose(facts, open, state.carried);
  state.carried = carried;
  state.onStages?.(stages);
  const before = { state: stored, present: state.present, nowUnixMs };
  const reviewed = takeFindings(state, findings, { ...tick, sinceUnixMs: facts.sinceUnixMs });
  const edits = keepLastNotes(reviewed, before).map((edit) => state.peaks.addTo(addTotals(edit, state)));
  edits.push(...state.peaks.listDue(edited(stored, edits), nowUnixMs));
  const after = edited(stored, edits);
  state.peaks.follow(after, state.present, stages.incidents, nowUnixMs);
  state.totals = new Map(
    after.open.map(({ key, openedAtUnixMs }) => {
      const wasOpen = open.some((problem) => isSameProblem(problem, { key, openedAtUnixMs }));
      const isInherited = openedAtUnixMs < facts.sinceUnixMs || wasOpen;
      const totals = (wasOpen ? state.totals.get(key) : undefined) ?? new Totals(openedAtUnixMs, isInherited);
      totals.follow(key, stages.incidents, context);
      return [key, totals];
    }),
  );
  const closing = edits.flatMap((edit) => (edit.kind === 'close' ? redacted(edit.problem, state.redact) : []));
  return [
    ...edits,
    ...updateSilences({ state: after, present: state.present, nowUnixMs }),
    ...rememberClosingWarnings(stored, closing),
    ...buildHistoryEdits(stored, closing, nowUnixMs),
  ];
}

/** A problem that was over before this leader began keeps the totals that it has. */
function addTotals(edit: ProblemEdit, { totals }: StepState): ProblemEdit {
  if ((edit.kind !== 'put' && edit.kind !== 'close') || edit.problem.closedAtUnixMs === undefined) return edit;
  const { key, lostWork, closedAtUnixMs, totalsAtUnixMs } = edit.problem;
  const sum = totals.get(key)?.sumUp(lostWork);
  if (sum?.lastedMs === undefined && totalsAtUnixMs === closedAtUnixMs) return edit;
  const { lastedMs: _outdated, ...problem } = edit.problem;
  return sum === undefined ? edit : { ...edit, problem: { ...problem, ...sum, totalsAtUnixMs: closedAtUnixMs } };
}

/**
 * Compares findings with the stored problems, and returns the edits. A coordinator also calls this directly for
 * findings that come from no diagnosis, such as the loss of the majority.
 */
export function takeFindings(
  state: StepState,
  findings: Findings,
  context: ReviewContext & Pick<Tick, 'stored'>,
): readonly ProblemEdit[] {
  const found = findings.found.map((finding) => redacted(finding, state.redact));
  const { edits, present, omitted } = review(context.stored, { ...findings, found }, state.present, context);
  state.present = present;
  state.omitted = omitted;
  state.foundAtUnixMs = new Map([
    ...[...state.foundAtUnixMs].filter(([key]) => findings.unknown.has(key)),
    ...found.map(({ key }) => [key, context.nowUnixMs] as const),
  ]);
  return edits;
}

/** Adds to each open problem the time of its figures, if this coordinator has computed them. */
export const withMeasuringTimes = (problems: readonly Problem[], { foundAtUnixMs }: StepState): Problem[] =>
  problems.map((problem) => {
    const atUnixMs = foundAtUnixMs.get(problem.key);
    return atUnixMs === undefined ? problem : { ...problem, measuredAtUnixMs: Math.round(atUnixMs) };
  });
