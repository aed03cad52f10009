/** What `muster doctor` says of the receivers of notifications. Pure. */
import type { ClusterProblems } from '@muster/contracts';
import { plain, formatNames } from '@muster/explain';
import type { Finding } from './finding.js';

const topic = 'notify';

/** `answer` is null if the problems could not be read. */
export function ofReceivers(answer: ClusterProblems | null): Finding[] {
  const receivers = answer?.receivers ?? [];
  const failing = receivers.filter(({ fault }) => fault !== '');
  if (failing.length > 0)
    return failing.map(({ name, fault }) => ({
      topic,
      state: 'wrong',
      text: plain(`${name}: ${fault}`),
      remedy: '`muster notify test`',
    }));
  const text = plain(
    `problems are sent to ${formatNames(
      receivers.map(({ name }) => name),
      8,
    )}`,
  );
  return receivers.length === 0 ? [] : [{ topic, state: 'ok', text, remedy: null }];
}
