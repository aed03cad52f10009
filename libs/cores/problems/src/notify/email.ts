/** Formats notifications as an e-mail. The e-mail has no HTML part, so that text from members cannot act as markup. */
import { plain } from '@muster/explain';
import type { ProblemNotification } from './notification.js';
import { buildParagraphs, isTest, joinParagraphs, type Sender, truncate } from './text.js';

const SUBJECT_LENGTH_MAX = 200;
/** The maximum number of problems that one e-mail describes in full. */
const FORMATTED_MAX = 50;

export function emailOf(
  notifications: readonly ProblemNotification[],
  sender: Sender,
): { readonly subject: string; readonly text: string } {
  const paragraphs = buildParagraphs(notifications, sender, FORMATTED_MAX);
  const heading = isTest(notifications, sender) ? 'Test message from Muster' : (paragraphs[0]?.lines[0] ?? '');
  const more = notifications.length > 1 ? ` (and ${notifications.length - 1} more)` : '';
  return { subject: truncate(plain(heading), SUBJECT_LENGTH_MAX) + more, text: `${joinParagraphs(paragraphs)}\n` };
}
