/** What `muster doctor` says of excluded members, and of mixed environments and programs. Pure. */
import type { MemberStatusView } from '@muster/contracts';
import { exclusionGroupsOf, plain } from '@muster/explain';
import { distinctMixtures, formatMixture, mixturesOf } from '@muster/membership';
import type { Finding } from './finding.js';

const TOPICS: Readonly<Record<string, string>> = { environment: 'environments', address: 'addresses' };

export function ofMixtures(members: readonly MemberStatusView[], service?: string): Finding[] {
  const exclusions = exclusionGroupsOf(members, service).map(({ cause, text, remedy }): Finding => ({
    topic: TOPICS[cause] ?? 'access',
    state: 'wrong',
    text,
    remedy,
  }));
  const included = members.filter(({ excluded }) => excluded === undefined);
  // Programs may share a name on purpose, so that does not fail the command.
  const mixtures = distinctMixtures(mixturesOf(included, service)).map((mixture): Finding => {
    const { text, remedy } = formatMixture(mixture);
    return mixture.kind === 'program'
      ? { topic: 'programs', state: 'unknown', text: plain(text), remedy }
      : { topic: 'environments', state: 'wrong', text: plain(text), remedy };
  });
  return [...exclusions, ...mixtures];
}
