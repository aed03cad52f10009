/** Builds the title of a problem from the titles of its causes, so that it names its subject once. */
import { truncate, TITLE_LENGTH_MAX } from '../input/limits.js';
import type { IncidentVerdict } from '../verdict/verdict.js';
import type { Words } from './words.js';

/**
 * A phone's notification shows about this many characters after the severity. A longer title is still sent whole, but
 * no second cause is added beyond this length.
 */
export const NOTIFICATION_LENGTH_MAX = 100;
const ORIGIN_LENGTH_MAX = 80;

export interface Title {
  readonly title: string;
  /** Holds a sentence about the second cause, if the title has no room for that cause. */
  readonly remainder: string;
}

export function formatTitle({ kind, fields, origins }: IncidentVerdict, [lead, second]: readonly Words[]): Title {
  const { service } = fields;
  const leadTitle = lead?.title ?? '';
  const first = kind === 'down' ? `${service} is down: ${omitService(leadTitle, service)}` : leadTitle;
  const { sharedOrigin } = origins;
  const origin = sharedOrigin === undefined ? '' : ` (${truncate(sharedOrigin, ORIGIN_LENGTH_MAX)})`;
  const both = second === undefined ? first : `${first}, and ${omitService(second.title, service, first)}`;
  const hasRoom = second === undefined || both.length + origin.length <= NOTIFICATION_LENGTH_MAX;
  return {
    title: truncate(hasRoom ? both : first, TITLE_LENGTH_MAX - origin.length) + origin,
    remainder: hasRoom ? '' : `Also, ${second.title}.`,
  };
}

/**
 * Turns the title of a cause into a clause that continues a title which begins with the service's name. If the text
 * before it begins with another name, the service is still needed, and the title is returned as it is.
 */
function omitService(title: string, service: string | undefined, before = `${service} `): string {
  const startsWith = (text: string, separator: string): boolean => text.startsWith(`${service}${separator}`);
  if (service === undefined || !(startsWith(before, ' ') || startsWith(before, ': '))) return title;
  if (startsWith(title, ': ')) return title.slice(service.length + 2);
  if (startsWith(title, ' ')) return `it${title.slice(service.length)}`;
  return title.replace(` members of ${service} `, ' members ').replace(/^All /, 'all ');
}
