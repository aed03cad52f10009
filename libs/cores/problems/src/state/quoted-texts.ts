/**
 * Redacts or erases the texts that a problem quotes from applications, which are error messages and the paths of
 * routes. These texts may contain private data.
 */
import type { Problem } from '@muster/contracts';
import { isHistoryFull } from './past-problems.js';
import { type ProblemEdit, type ProblemState, putSilence } from './problem-state.js';

type Rewrite = (text: string) => string;
type KeyFilter = (item: { readonly key?: string | undefined }) => boolean;

const ERASED = 'An operator has erased this text.';
const ERASED_PATH = '/…';
/**
 * Matches the path in a route such as `GET /orders`, but not a punctuation mark that follows the path in a sentence.
 */
const ROUTE_PATH = /(?<=\b[A-Z]{3,11} )\/\S*[^\s,.:]/g;
/** The first private-use character of Unicode. Such characters temporarily replace names while a text is redacted. */
const PLACEHOLDER_FIRST = 0xe000;

/**
 * Rewrites all texts of a problem. The fields `reason` and `detail` may quote errors, so they are rewritten as a whole.
 * Muster words the other texts itself, so only the route paths in them are rewritten.
 */
function rewriteTexts<T extends Problem>(problem: T, rewriteQuotation: Rewrite, rewritePath: Rewrite): T {
  const { title, reason, advice, earlier, affected, timeline, impact, symptoms } = problem;
  const rewritePaths: Rewrite = (text) => text.replaceAll(ROUTE_PATH, (path) => rewritePath(path));
  return {
    ...problem,
    title: rewritePaths(title),
    reason: rewriteQuotation(reason),
    advice: rewritePaths(advice),
    ...(earlier !== undefined && { earlier: rewritePaths(earlier) }),
    ...(impact !== undefined && { impact: rewritePaths(impact) }),
    ...(symptoms && { symptoms: symptoms.map((symptom) => ({ ...symptom, title: rewritePaths(symptom.title) })) }),
    ...(timeline && { timeline: timeline.map((entry) => ({ ...entry, text: rewritePaths(entry.text) })) }),
    ...(affected && {
      affected: affected.map((entry) => ({
        ...entry,
        evidence: rewritePaths(entry.evidence),
        effect: rewritePaths(entry.effect),
        ...(entry.detail !== undefined && { detail: rewriteQuotation(entry.detail) }),
      })),
    }),
  };
}

/**
 * Redacts the texts that a problem quotes. The names of its members and its group are kept, even
 * if they look like secrets.
 */
export function redacted<T extends Problem>(problem: T, redact: Rewrite): T {
  const redactQuotation: Rewrite = (text) =>
    redact(text) === text ? text : redactExceptNames(text, [...problem.nodeIds, problem.group ?? ''], redact);
  return rewriteTexts(problem, redactQuotation, redact);
}

function redactExceptNames(text: string, names: readonly string[], redact: Rewrite): string {
  const replacements = names
    .filter((name) => redact(name) !== name)
    .map((name, index) => ({ name, placeholder: String.fromCodePoint(PLACEHOLDER_FIRST + index) }));
  let result = text;
  for (const { name, placeholder } of replacements) result = result.replaceAll(name, placeholder);
  result = redact(result);
  for (const { name, placeholder } of replacements) result = result.replaceAll(placeholder, () => name);
  return result;
}

export interface Erasing {
  /** The edits that erase the texts. They must be applied together, as one entry of the Raft log. */
  readonly edits: readonly ProblemEdit[];
  readonly erasedCount: number;
}

/**
 * Returns the edits that erase the quoted texts from all problems with the given key, or from every problem if `key` is
 * null.
 */
export function erasure(state: ProblemState, key: string | null, atUnixMs: number): Erasing {
  const isSelected: KeyFilter = (item) => key === null || item.key === key;
  const eraseIfSelected = (problem: Problem): Problem => (isSelected(problem) ? eraseTexts(problem) : problem);
  // Storing an erased problem takes a `close` edit, which moves the problem to the front of the closed list. To keep
  // the order, all newer problems are closed again too.
  const closed = state.closed.slice(0, state.closed.findLastIndex(isSelected) + 1).toReversed();
  // A `close` edit also removes the open problem with the same key, so that open problem must be stored again.
  const open = state.open.filter((problem) => isSelected(problem) || closed.some((other) => other.key === problem.key));
  const erased = [...closed, ...open, ...state.history.flatMap(({ past }) => past)].filter(isSelected);
  const mayHaveRecords = key === null || erased.length > 0 || isHistoryFull(state);
  return {
    edits: [
      ...closed.map((problem) => ({ kind: 'close', problem: eraseIfSelected(problem) }) as const),
      ...open.map((problem) => ({ kind: 'put', problem: eraseIfSelected(problem) }) as const),
      ...eraseInLog(state, isSelected),
      ...eraseInHistory(state, isSelected),
      ...eraseInSilences(state, isSelected),
      ...(mayHaveRecords ? [{ kind: 'erasure', erasure: { key, atUnixMs } } as const] : []),
    ],
    erasedCount: new Set(erased.map((problem) => [problem.key, problem.openedAtUnixMs].join())).size,
  };
}

export const eraseTexts = (problem: Problem): Problem =>
  rewriteTexts(
    problem,
    () => ERASED,
    () => ERASED_PATH,
  );

const erasePathsInTitle = <T extends { readonly title: string }>(item: T): T => ({
  ...item,
  title: item.title.replaceAll(ROUTE_PATH, ERASED_PATH),
});

const eraseInLog = ({ told }: ProblemState, isSelected: KeyFilter): ProblemEdit[] =>
  told.flatMap(({ title, ...entry }) =>
    title && isSelected(entry) ? { kind: 'told', told: erasePathsInTitle({ ...entry, title }) } : [],
  );

const eraseInHistory = (state: ProblemState, isSelected: KeyFilter): ProblemEdit[] =>
  state.history
    .filter(({ past }) => past.some(isSelected))
    .map((page) => {
      const past = page.past.map((record) => (isSelected(record) ? erasePathsInTitle(record) : record));
      return { kind: 'history', page: { ...page, past } };
    });

const eraseInSilences = (state: ProblemState, isSelected: KeyFilter): ProblemEdit[] =>
  state.silences.flatMap((silence) =>
    silence.symptom && isSelected(silence)
      ? putSilence({ ...silence, symptom: erasePathsInTitle(silence.symptom) })
      : [],
  );
