/** `muster wait`: blocks a script until the cluster, or a service in it, is healthy. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterStatus } from '@muster/contracts';
import { formatDuration } from '@muster/explain';
import { isInRotation } from '@muster/membership';
import { readStatus } from '../../cluster-client/cluster-client.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { requirePossible } from '../../options/possible-names.js';

export interface WaitOptions extends ClusterOptions {
  /** Empty means all members. */
  readonly services: readonly string[];
  /** The number of HEALTHY members required, per named service. Undefined requires all. */
  readonly count: number | undefined;
  readonly withinMs: number;
}

const POLL_EVERY_MS = 250;

export async function runWait(context: CliContext, options: WaitOptions): Promise<ExitCode> {
  const { terminal, stopRequested: signal } = context;
  requirePossible('service', options.services);
  const startedMs = performance.now();
  let why = '';
  let code: ExitCode = EXIT.unhealthy;
  for (;;) {
    try {
      const { status } = await readStatus(urlsFor(context, options).toReversed(), tokenFor(context, options));
      why = whyNotWell(status, options) ?? '';
      code = EXIT.unhealthy;
    } catch (error) {
      if (!(error instanceof CliError) || error.exitCode === EXIT.usage) throw error;
      why = error.message;
      code = error.exitCode;
    }
    const tookMs = performance.now() - startedMs;
    if (why === '') {
      const tookSeconds = Math.round(tookMs / 100) / 10;
      if (options.json) terminal.print(JSON.stringify({ healthy: true, tookSeconds }));
      else
        terminal.print(
          `${options.services.length === 0 ? 'The cluster' : options.services.join(', ')} ${options.services.length > 1 ? 'are' : 'is'} healthy, after ${formatDuration(tookMs)}.`,
        );
      return EXIT.ok;
    }
    if (signal.aborted) return EXIT.interrupted;
    if (tookMs > options.withinMs) throw new CliError(code, `not healthy after ${formatDuration(tookMs)}: ${why}`);
    if (!options.json)
      terminal.progress(terminal.colours.dim(`  … ${why.split('\n')[0]}`.slice(0, (terminal.columns ?? 120) - 1)));
    await pause(POLL_EVERY_MS, undefined, { signal }).catch(() => undefined);
  }
}

/** Null when healthy. Ignores members that leave, have left, or that an operator cordoned or drains. */
export function whyNotWell(
  { hasQuorum, membership }: Pick<ClusterStatus, 'hasQuorum' | 'membership'>,
  { services, count }: Pick<WaitOptions, 'services' | 'count'>,
): string | null {
  if (!hasQuorum) return 'the coordinators have no majority';
  const members = Object.values(membership).filter(
    ({ status, marks, excluded }) =>
      excluded?.cause !== 'environment' &&
      status !== 'LEFT' &&
      status !== 'LEAVING' &&
      !marks.some((mark) => mark !== 'damped'),
  );
  const well = members.filter((member) => member.status === 'HEALTHY' && isInRotation(member));
  const wanted = count ?? 1;
  for (const service of services) {
    const { length } = well.filter((one) => one.service === service);
    if (length < wanted) return `${length} of ${wanted} ${service} HEALTHY`;
  }
  if (count !== undefined) return well.length < count ? `${well.length} of ${count} members HEALTHY` : null;
  const meant = services.length === 0 ? members : members.filter(({ service }) => services.includes(service));
  if (meant.length === 0) return 'there are no members in service';
  const sick = meant.filter(({ status }) => status !== 'HEALTHY');
  return sick.length === 0 ? null : sick.map(({ nodeId, status }) => `${nodeId} is ${status}`).join(', ');
}
