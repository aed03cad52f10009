/** `muster services`: whether each service is serving, degraded or down, and why. */
import type { ClusterServices, JobStatus } from '@muster/contracts';
import { formatCount, formatNames, formatTaking, plain, type ShownService, withProblems } from '@muster/explain';
import { isStopped, servicesOf } from '@muster/membership';
import { readStatus } from '../../cluster-client/cluster-client.js';
import { readDependencies } from '../../cluster-client/dependencies-client.js';
import { readProblems } from '../../cluster-client/problems-client.js';
import type { CliContext } from '../../context.js';
import { EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { layOutTable } from '../../terminal/layout.js';
import type { Terminal } from '../../terminal/terminal.js';
import { paintServiceState } from '../../terminal/timeline.js';
import { printDependencies } from './dependencies.js';

const PROBLEMS_MS_MAX = 3000;

/** Computed from the status, so it also works with clusters that lack `GET /cluster/services`. */
export async function runServices(context: CliContext, options: ClusterOptions): Promise<ExitCode> {
  const token = tokenFor(context, options);
  const { status, url } = await readStatus(urlsFor(context, options), token);
  const { dependencies, jobServices } = await readDependencies(url, token);
  const members = Object.values(status.membership);
  const services = servicesOf(members, status.brakes);
  const answer: ClusterServices = { hasQuorum: status.hasQuorum, services };
  if (options.json)
    context.terminal.print(
      JSON.stringify({ ...answer, dependencies, ...(jobServices.length > 0 && { jobServices }) }, null, 2),
    );
  else {
    // Older clusters have no list of problems.
    const open = await readProblems([url], token, PROBLEMS_MS_MAX).catch(() => null);
    print(context.terminal, status.hasQuorum, withProblems(services, open?.problems ?? [], members), jobServices);
    printDependencies(context.terminal, dependencies);
  }
  return status.hasQuorum && services.every(({ faultyCount }) => faultyCount === 0) ? EXIT.ok : EXIT.unhealthy;
}

interface JobService {
  readonly name: string;
  readonly jobs: readonly JobStatus[];
}

function rowOfJobs({ colours }: Terminal, { name, jobs }: JobService): string[] {
  const bad = jobs.filter(({ isMissed, ended }) => isMissed || ended?.isFailed);
  if (bad.length === 0)
    return [name, 'only jobs', '-', colours.dim(`${formatCount(jobs.length, 'job')}, none failed or missed`)];
  const faults = bad.map((job) => `${plain(job.name)} ${job.isMissed ? 'missed a run' : 'failed'}`);
  return [name, colours.yellow('only jobs'), '-', formatNames(faults)];
}

function print(
  terminal: Terminal,
  hasQuorum: boolean,
  services: readonly ShownService[],
  jobServices: readonly JobService[],
): void {
  const { colours } = terminal;
  const rowOf = (service: ShownService): string[] => [
    service.name,
    service.trouble !== undefined
      ? colours[['down', 'failing'].includes(service.trouble) ? 'red' : 'yellow'](service.trouble)
      : isStopped(service)
        ? colours.dim(service.state)
        : paintServiceState(colours, service.state),
    formatTaking(service),
    service.faultyCount === 0 && service.trouble === undefined ? colours.dim(service.reason) : service.reason,
  ];
  const [titles = '', ...lines] = layOutTable(
    [{ title: 'SERVICE' }, { title: 'STATE' }, { title: 'TAKE REQUESTS', align: 'right' }, { title: 'REASON' }],
    [...services.map(rowOf), ...jobServices.map((service) => rowOfJobs(terminal, service))],
  );
  terminal.print(colours.dim(titles));
  for (const line of lines) terminal.print(line);
  if (lines.length === 0) terminal.print(colours.dim('no services'));
  if (!hasQuorum) terminal.print('', 'No quorum: these states may be out of date.');
}
