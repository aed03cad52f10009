/** Redacts or erases what a problem quotes of applications: their errors, and the paths of their routes. */
import type { Problem } from '@muster/contracts';
import { pagesIn } from './past-problems.js';
import type { ProblemEdit, ProblemState } from './problem-state.js';
import { putSilence, silencesIn } from './stored-silences.js';

type Keyed = { readonly key?: string | undefined };
type Rewrite = (text: string) => string;

const ERASED = 'An operator has erased this text.';
const ERASED_PATH = '/…';
/** Without the punctuation that follows it in a sentence. */
const ROUTE_PATH = /(?<=\b[A-Z]{3,11} )\/\S*[^\s,.:]/g;
/** Private-use characters, which stand in for names while a text is redacted. */
const STAND_IN_FIRST = 0xe000;

/** Only `reason` and `detail` quote errors. The other texts are Muster's own, but may name a route. */
function rewritten<T extends Problem>(problem: T, quotation: Rewrite, path: Rewrite): T {
  const { title, reason, advice, earlier, affected, timeline, impact, symptoms } = problem;
  const prose: Rewrite = (text) => text.replaceAll(ROUTE_PATH, (found) => path(found));
  return {
    ...problem,
    title: prose(title),
    reason: quotation(reason),
    advice: prose(advice),
    ...(earlier !== undefined && { earlier: prose(earlier) }),
    ...(impact !== undefined && { impact: prose(impact) }),
    ...(symptoms && { symptoms: symptoms.map((one) => ({ ...one, title: prose(one.title) })) }),
    ...(timeline && { timeline: timeline.map((entry) => ({ ...entry, text: prose(entry.text) })) }),
    ...(affected && {
      affected: affected.map((one) => ({
        ...one,
        evidence: prose(one.evidence),
        effect: prose(one.effect),
        ...(one.detail !== undefined && { detail: quotation(one.detail) }),
      })),
    }),
  };
}

/** Keeps the names of its members and its group, even if they look like tokens. */
export function redacted<T extends Problem>(problem: T, redact: Rewrite): T {
  const standIn = (at: number): string => String.fromCodePoint(STAND_IN_FIRST + at);
  const quotation: Rewrite = (text) => {
    if (redact(text) === text) return text;
    const names = [...problem.nodeIds, problem.group ?? ''].filter((name) => redact(name) !== name);
    const masked = names.reduce((rest, name, at) => rest.replaceAll(name, standIn(at)), text);
    return names.reduce((rest, name, at) => rest.replaceAll(standIn(at), () => name), redact(masked));
  };
  return rewritten(problem, quotation, redact);
}

export interface Erasure {
  /** Must be applied as one entry. */
  readonly edits: readonly ProblemEdit[];
  readonly erasedCount: number;
}

/** Uses only edits that release 1.1.0 applies too. A `key` of null means every problem. */
export function erasure(state: ProblemState, key: string | null): Erasure {
  const isMeant = (problem: Keyed): boolean => key === null || problem.key === key;
  const erased = (problem: Problem): Problem =>
    isMeant(problem)
      ? rewritten(
          problem,
          () => ERASED,
          () => ERASED_PATH,
        )
      : problem;
  // `close` moves a problem to the front and removes the open one of its key. So all newer ones are closed again, and
  // the open ones are put back.
  const closed = state.closed.slice(0, state.closed.findLastIndex(isMeant) + 1).toReversed();
  const open = state.open.filter((one) => isMeant(one) || closed.some((other) => other.key === one.key));
  const all = [...closed, ...open, ...pagesIn(state).flatMap(({ past }) => past)];
  return {
    edits: [
      ...closed.map((one) => ({ kind: 'close', problem: erased(one) }) as const),
      ...open.map((one) => ({ kind: 'put', problem: erased(one) }) as const),
      ...erasedTitles(state, isMeant),
    ],
    erasedCount: new Set(all.filter(isMeant).map((one) => [one.key, one.openedAtUnixMs].join())).size,
  };
}

/** The history and the silences keep only titles. */
function erasedTitles(state: ProblemState, isMeant: (one: Keyed) => boolean): ProblemEdit[] {
  const erased = <T extends { readonly title: string }>(one: T): T => ({
    ...one,
    title: one.title.replaceAll(ROUTE_PATH, ERASED_PATH),
  });
  return [
    ...pagesIn(state)
      .filter(({ past }) => past.some(isMeant))
      .map((page) => ({ ...page, past: page.past.map((one) => (isMeant(one) ? erased(one) : one)) }))
      .map((mute) => ({ kind: 'mute', mute }) as const),
    ...silencesIn(state).flatMap((one) =>
      one.symptom && isMeant(one) ? putSilence({ ...one, symptom: erased(one.symptom) }) : [],
    ),
  ];
}
