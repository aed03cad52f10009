/** Replaces API status names in sentences with the page's plain words. Pure. */
import type { MemberMark } from '@muster/contracts';
import { stateOf } from '@muster/explain';

export const MARK_WORDS: Readonly<Record<MemberMark, string>> = {
  draining: 'drained',
  cordoned: 'cordoned',
  damped: 'damped',
};

const NAMED = /\b(It becomes|is|are|and|\d+) (HEALTHY|SUSPECT|DOWN|LEFT)\b/g;

/** Turns `It becomes DOWN` into `It becomes down`. Matches only fixed phrases, to leave users' text unchanged. */
export const withStateLabels = (sentence: string): string =>
  sentence.replace(NAMED, (_, before: string, status: Parameters<typeof stateOf>[0]['status']) =>
    status === 'LEFT' ? `${before} gone` : `${before} ${stateOf({ status, marks: [] })}`,
  );
