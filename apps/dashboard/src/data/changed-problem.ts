/** A problem keeps its opening time when it becomes another, such as a slowdown that ends in a crash. Pure. */
import type { Problem } from '@muster/contracts';

/** An earlier change only completes the first title. */
const SETTLED_MS = 60_000;

export interface Change {
  readonly firstTitle: string;
  /** Since when it has had its present title. */
  readonly atUnixMs: number;
}

export function changeOf({ title, openedAtUnixMs, timeline = [] }: Problem): Change | undefined {
  const titles = timeline.filter(({ kind }) => kind === 'opened' || kind === 'changed');
  const [first, present] = [titles[0], titles.find(({ text }) => text === title)];
  return first && present && present !== first && present.atUnixMs - openedAtUnixMs >= SETTLED_MS
    ? { firstTitle: first.text, atUnixMs: present.atUnixMs }
    : undefined;
}
