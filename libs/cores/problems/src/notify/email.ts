/** Notifications as an e-mail. It has no HTML part, so what members supply stays text. */
import { plain } from '@muster/explain';
import type { ProblemNotification } from './notification.js';
import { isTest, joined, paragraphsOf, type Sender, truncated } from './text.js';

const SUBJECT_LENGTH_MAX = 200;
const FORMATTED_MAX = 50;

export function emailOf(
  notifications: readonly ProblemNotification[],
  sender: Sender,
): { readonly subject: string; readonly text: string } {
  const paragraphs = paragraphsOf(notifications, sender, FORMATTED_MAX);
  const heading = isTest(notifications, sender) ? 'Test message from Muster' : (paragraphs[0]?.lines[0] ?? '');
  const more = notifications.length > 1 ? ` (and ${notifications.length - 1} more)` : '';
  return { subject: truncated(plain(heading), SUBJECT_LENGTH_MAX) + more, text: `${joined(paragraphs)}\n` };
}
