/** A run as lines for people: its steps, each change of a verdict, and what each receiver has heard. */
import type { Problem } from '@muster/contracts';
import { formatShown } from './convergence.js';
import type { Run } from './play.js';
import type { Heard } from './receivers.js';
import { Truth } from './truth.js';

type Line = readonly [second: number, text: string];

export function formatRun(run: Run): string[] {
  const steps = new Truth(run.sequence).steps.map(({ second, thenSeconds: _gap, ...action }): Line => [
    second,
    `STEP ${Object.values(action).join(' ')}`,
  ]);
  const lines = [...listVerdicts(run), ...listMessages(run), ...steps].sort(([a], [b]) => a - b);
  return [...lines.map(([second, text]) => `${String(second).padStart(5)} s  ${text}`), JSON.stringify(run.sequence)];
}

function listVerdicts({ problems }: Run): Line[] {
  const lines: Line[] = [];
  let before = new Map<string, string>();
  for (const [second, open] of problems.entries()) {
    const now = new Map(open.map((problem) => [problem.key, formatVerdict(problem)]));
    for (const key of new Set([...before.keys(), ...now.keys()]))
      if (before.get(key) !== now.get(key)) lines.push([second, `  verdict ${key}: ${now.get(key) ?? 'closed'}`]);
    before = now;
  }
  return lines;
}

function formatVerdict(problem: Problem): string {
  const { partOf, closedAtUnixMs, silenced, acknowledged } = problem;
  if (partOf !== undefined) return `part of ${partOf}`;
  if (closedAtUnixMs !== undefined) return 'over';
  return [formatShown(problem), silenced?.kind, acknowledged?.kind].filter(Boolean).join(', ');
}

/** Receivers that hear the same at the same time share a line. */
function listMessages({ receivers }: Run): Line[] {
  const all = receivers.flatMap(({ name, heard }) =>
    heard.map((entry) => ({ name, second: entry.second, text: formatHeard(entry) })),
  );
  return Array.from(Map.groupBy(all, ({ second, text }) => `${second} ${text}`).values(), (same): Line => {
    const { second, text } = same[0]!;
    return [second, `    -> ${same.map(({ name }) => name).join(', ')}: ${text}`];
  });
}

function formatHeard({ key, shown, isPage, webhook }: Heard): string {
  const remarks = [shown?.returns && 'comes and goes', shown && webhook?.isOver && 'over already'];
  return [isPage && 'PAGE', webhook?.change, key, formatShown(shown), ...remarks].filter(Boolean).join(' ');
}
