/** `muster why SERVICE`: its state, its figures, and the problems that are about it or affect it. */
import { formatServiceState, concerns, minutesOfInterest, plain, withProblems } from '@muster/explain';
import { servicesOf } from '@muster/membership';
import { readStatus } from '../../cluster-client/cluster-client.js';
import { readPerformance } from '../../cluster-client/performance-client.js';
import { readProblems } from '../../cluster-client/problems-client.js';
import type { CliContext } from '../../context.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { someOf, wrap } from '../../terminal/layout.js';
import { performanceLines } from '../../terminal/performance-view.js';
import { problemLines } from '../../terminal/problem-view.js';

/** False, with nothing printed, if no service of that name is known. */
export async function explainService(context: CliContext, name: string, options: ClusterOptions): Promise<boolean> {
  const { terminal } = context;
  const [urls, token] = [urlsFor(context, options), tokenFor(context, options)];
  const [found, answer] = await Promise.all([
    readStatus(urls, token).catch(() => null),
    readProblems(urls, token).catch(() => null),
  ]);
  if (found === null) return false;
  const { status, url } = found;
  const members = Object.values(status.membership).filter(({ service }) => service === name);
  const ids = members.map(({ nodeId }) => nodeId).toSorted();
  const problems = (answer?.problems ?? []).filter(
    (one) => concerns(one, name) || one.nodeIds.some((id) => ids.includes(id)),
  );
  if (members.length + problems.length === 0) return false;
  const services = servicesOf(members, status.brakes);
  const minutes = minutesOfInterest(problems, context.nowUnixMs());
  const performance = await readPerformance(url, token, `service/${name}`, minutes);
  if (options.json) {
    terminal.print(
      JSON.stringify(
        { hasQuorum: status.hasQuorum, service: services[0] ?? null, problems: answer && problems, performance },
        null,
        2,
      ),
    );
    return true;
  }
  const [service] = withProblems(services, problems, members);
  const wrapped = (text: string): string[] => wrap(plain(text), terminal.columns ?? Infinity);
  const command = (args: string): string => sameCluster(terminal.command, args, options);
  const setting = { mutes: answer?.mutes ?? [], nowUnixMs: context.nowUnixMs(), command, service: name };
  const example = service?.faultyNodeIds[0] ?? ids[0];
  terminal.print(
    ...wrapped(
      service === undefined
        ? `${name} has no members.`
        : `${name} is ${service.trouble ?? formatServiceState(service.state)}: ${service.reason}`,
    ),
    ...(status.hasQuorum ? [] : ['No quorum: this may be out of date.']),
    ...problems.flatMap((one) => ['', ...problemLines(terminal, one, setting)]),
    ...(problems.length > 0 ? [] : [answer === null ? 'The problems could not be read.' : 'It has no open problem.']),
    ...(performance === null ? [] : performanceLines(terminal, performance, minutes)),
    ...(example === undefined
      ? []
      : ['', `Its members: ${someOf(ids)}`, `\`${command(`why ${example}`)}\` explains one.`]),
  );
  return true;
}
