/** Resolves what the user typed to the key of a problem. Pure. */
import { type ClusterProblems, problemKeyFault } from '@muster/contracts';
import { plain, formatNames } from '@muster/explain';
import { CliError, EXIT } from '../../exit-codes.js';

const KINDS = ['service', 'dependency', 'group', 'job', 'script', 'check', 'host', 'zone', 'kafka', 'cluster'];
export const nameIn = (key: string): string => key.slice(key.indexOf('/') + 1);
const listOf = (keys: readonly string[]): string => plain(formatNames(keys, 10));

/** Refuses a key that no problem can have, since muting it would silence nothing. */
export function keyToMute(given: string, answer: ClusterProblems): string {
  const key = keyOf(given, answer);
  const fault = answer.problems.some((problem) => problem.key === key) ? null : problemKeyFault(key);
  if (fault !== null) throw new CliError(EXIT.usage, plain(fault));
  return key;
}

/** Open problems have priority over closed ones. */
export function keyToShow(given: string, answer: ClusterProblems): string {
  const isOpen = keysNamed(given, answer).length > 0;
  return keyOf(given, isOpen ? answer : { ...answer, problems: answer.closed });
}

function keysNamed(given: string, { problems }: ClusterProblems): string[] {
  const own = problems.filter(
    ({ key, nodeIds }) => nameIn(key) === given || (nodeIds.includes(given) && !key.startsWith('dependency/')),
  );
  const affected = problems.flatMap((problem) => problem.affected ?? []).filter(({ key }) => nameIn(key) === given);
  return [...new Set((own.length > 0 ? own : affected).map(({ key }) => key))];
}

/**
 * A bare name is looked up among open problems, their members and those affected. Failing that, it is taken for an
 * address or a service.
 */
function keyOf(given: string, answer: ClusterProblems): string {
  if (KINDS.some((kind) => given.startsWith(`${kind}/`)) && nameIn(given) !== '') return given;
  const keys = keysNamed(given, answer);
  if (keys.length > 1)
    throw new CliError(EXIT.usage, `'${plain(given)}' could mean ${listOf(keys)}: give one of these keys`);
  if (keys[0] !== undefined) return keys[0];
  if (/^[^/]+:\d+$/.test(given))
    return `dependency/${given.toLowerCase().replace(/^(?:127\.0\.0\.1|\[::1\]):/, 'localhost:')}`;
  if (given !== '' && !given.includes('/')) return `service/${given}`;
  throw new CliError(
    EXIT.usage,
    `'${plain(given)}' is not a key: a key begins with ${KINDS.map((kind) => `${kind}/`).join(', ')}`,
  );
}

export function keyToUnmute(given: string, answer: ClusterProblems): string {
  const muted = answer.mutes.map(({ key }) => key);
  const [only, other] = muted.filter((key) => nameIn(key) === given);
  const key = only !== undefined && other === undefined ? only : keyOf(given, answer);
  if (muted.includes(key)) return key;
  throw new CliError(
    EXIT.usage,
    `${plain(key)} is not muted. ${muted.length === 0 ? 'Nothing is.' : `Muted: ${listOf(muted)}.`}`,
  );
}
