/** What `muster doctor` says of mixed environments and programs. Pure. */
import { plain } from '@muster/explain';
import { distinctMixtures, formatMixture, mixturesOf, type Tagged } from '@muster/membership';
import type { Finding } from './finding.js';

/** Programs may share a name on purpose, so that does not fail the command. */
export const ofMixtures = (members: readonly Tagged[], service?: string): Finding[] =>
  distinctMixtures(mixturesOf(members, service)).map((mixture) => {
    const { text, remedy } = formatMixture(mixture);
    return mixture.kind === 'program'
      ? { topic: 'programs', state: 'unknown', text: plain(text), remedy }
      : { topic: 'environments', state: 'wrong', text: plain(text), remedy };
  });
