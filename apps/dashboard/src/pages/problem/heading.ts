/** The first lines of a problem's page. Pure. */
import type { Problem } from '@muster/contracts';
import { formatSeconds, impactSentence, isAccepted } from '@muster/explain';

export type HeadingTexts = Readonly<Record<'title' | 'headline' | 'rest' | 'lead', string>>;

/** Titles are in the present tense, so that of a closed problem is only quoted. */
export function headingOf({
  title,
  earlier,
  reason,
  impact,
  openedAtUnixMs,
  closedAtUnixMs,
  partOf,
  timeline,
}: Problem): HeadingTexts {
  const details = `${reason} ${impactSentence({ impact })}`.trim();
  if (closedAtUnixMs === undefined) {
    const before = earlier === undefined ? '' : `Before that: ${earlier}. `;
    return { title, headline: `${title}.`, rest: '', lead: before + details };
  }
  const lead = `At the time: “${`${title}. ${details}`.trim()}”`;
  if (partOf !== undefined) return { title, headline: 'This problem became a part of a larger one.', rest: '', lead };
  const rest = `It lasted ${formatSeconds(closedAtUnixMs - openedAtUnixMs)}.`;
  if (isAccepted({ timeline }))
    return {
      title: `Accepted: ${title}`,
      headline: 'This level was accepted as the new usual.',
      rest: 'It had not recovered.',
      lead,
    };
  return { title: `Over: ${title}`, headline: 'This problem is over.', rest, lead };
}
