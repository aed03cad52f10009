/** How the calls of a service to a target go, for the page and the command line. */
import type { CallerFigures, CallTarget } from '@muster/contracts';
import { formatCount, formatNames, formatNumber, formatShort } from '@muster/wording';

/** A connection that opens does not show that its server works. */
export const targetStateOf = ({ state, callers }: CallTarget): CallTarget['state'] | 'unobserved' =>
  state !== 'failing' && callers.length > 0 && callers.every(({ isUnobserved }) => isUnobserved) ? 'unobserved' : state;

/** `120 calls in 10 s, 3 failed, 4 ms each`. */
export const formatCalls = ({
  count,
  failed,
  overdue,
  meanMs,
  p95Ms = 0,
  poolWaitMs,
  isUnobserved,
}: CallerFigures): string =>
  [
    isUnobserved
      ? `calls not seen; ${formatCount(Math.max(0, count - failed), 'new connection')} in 10 s`
      : `${count === 0 ? 'no call ended' : formatCount(count, 'call')} in 10 s`,
    failed > 0 && (isUnobserved ? formatCount(failed, 'failure') : `${formatNumber(failed)} failed`),
    overdue > 0 && `${formatNumber(overdue)} overdue`,
    count > 0 && !isUnobserved && `${meanMs < 1 ? 'under 1 ms' : formatShort(meanMs)} each`,
    count > 0 && p95Ms >= 1 && `p95 ${formatShort(p95Ms)}`,
    poolWaitMs >= 1 && `${formatShort(poolWaitMs)} wait for the pool`,
  ]
    .filter(Boolean)
    .join(', ');

/** `40 external hosts` and `6 failing`. */
export const summaryOfHosts = (hosts: readonly CallTarget[]): [name: string, note: string] => [
  formatCount(hosts.length, 'external host'),
  `${hosts.filter(({ state }) => state === 'failing').length || 'none'} failing`,
];

/** The service behind an address, or its other names and nodes; empty if none is known. */
export function aliasSentence({ key, aliases = [] }: CallTarget): string {
  if (aliases.length === 0) return '';
  const [own, ...names] = [key, ...aliases].map((one) => one.slice(one.indexOf('/') + 1));
  return aliases[0]?.startsWith('service/')
    ? `${own} is the service ${names[0]}.`
    : `${formatNames([own ?? '', ...names].sort(), 6)} are one dependency.`;
}
