/** The first lines of a problem's page. Pure. */
import type { Problem } from '@muster/contracts';
import { formatSeconds, isAccepted, measureLastedMs } from '@muster/explain';

export type HeadingTexts = Readonly<Record<'title' | 'headline' | 'lead', string>>;

/** Titles are in the present tense, so the headline of a closed problem says first how it ended. */
export function headingOf(problem: Problem): HeadingTexts {
  const { title, closedAtUnixMs, partOf, timeline } = problem;
  if (closedAtUnixMs === undefined) return { title, headline: `${title}.`, lead: '' };
  const lead = 'Impact and details describe the problem at its worst.';
  if (partOf !== undefined) return { title, headline: `Merged into a larger problem: ${title}.`, lead };
  if (isAccepted({ timeline }))
    return {
      title: `Accepted: ${title}`,
      headline: `Accepted as the new baseline: ${title}.`,
      lead: `It had not recovered. ${lead}`,
    };
  const headline = `Resolved after ${formatSeconds(measureLastedMs(problem))}: ${title}.`;
  return { title: `Resolved: ${title}`, headline, lead };
}

/** `unknown`: the coordinators have said that they keep no such problem. `unreadable`: they have said nothing. */
export type Absence = 'unknown' | 'unreadable';

export const MISSING_HEADINGS: Readonly<Record<Absence, Omit<HeadingTexts, 'title'>>> = {
  unknown: {
    headline: 'No such problem is known.',
    lead: 'A problem is kept while it is open, and for 30 days after it has closed.',
  },
  unreadable: {
    headline: 'This problem cannot be read right now.',
    lead: 'It may still be open. The coordinators are not answering, and this page keeps asking.',
  },
};
