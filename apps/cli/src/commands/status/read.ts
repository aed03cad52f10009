/** The commands that read a cluster, local or not: status and members. */
import type { ClusterStatus, MemberStatusView } from '@muster/contracts';
import { brakeTitle, briefly, formatCount, formatDuration, formatNames, formatNumber } from '@muster/explain';
import { readStatus } from '../../cluster-client/cluster-client.js';
import { readProblems } from '../../cluster-client/problems-client.js';
import type { CliContext } from '../../context.js';
import { EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { hasNoCoordinators } from '../../terminal/diagnosis.js';
import { layOutTable, formatClock } from '../../terminal/layout.js';
import { marksOf } from '../../terminal/marks.js';
import { cutList, listCauses } from '../../terminal/one-screen.js';
import { paintMember } from '../../terminal/timeline.js';

const SICK = ['DEGRADED', 'SUSPECT', 'DOWN'];
const MEMBERS_SHOWN_MAX = 10;
const PROBLEMS_MS_MAX = 2000;

export async function runStatus(context: CliContext, options: ClusterOptions): Promise<ExitCode> {
  const { url, status } = await readStatus(urlsFor(context, options), tokenFor(context, options));
  const { terminal } = context;
  const { bold, dim, green, red, yellow } = terminal.colours;
  const members = Object.values(status.membership);
  const unknownCount = members.filter((one) => one.isUnknown && one.status === 'HEALTHY').length;
  const isWell = isHealthy(status) && unknownCount === 0;
  if (options.json) {
    terminal.print(JSON.stringify(status, null, 2));
    return isWell ? EXIT.ok : EXIT.unhealthy;
  }
  const verdict = !status.hasQuorum ? red('no quorum') : isWell ? green('healthy') : yellow('needs attention');
  terminal.print(`${bold(`Cluster ${status.cluster ?? ''}`.trim())}  ${verdict}`);
  const problems = isWell
    ? null
    : await readProblems([url], tokenFor(context, options), PROBLEMS_MS_MAX).catch(() => null);
  for (const cause of listCauses(problems)) terminal.print(`  ${dim('problem'.padEnd(9))}${cause}`);
  const byGossip = status.source === 'gossip' ? ', updated by gossip' : '';
  const facts: readonly (readonly [string, string])[] = [
    // Not `totalNodes`, which omits DOWN members: "3 of 3" would be misleading next to two dead ones.
    [
      'members',
      `${status.healthyNodes - unknownCount} of ${members.filter((member) => member.status !== 'LEFT').length} HEALTHY`,
    ],
    ['quorum', status.hasQuorum ? 'yes' : red(`no: this is the last agreed state${byGossip}`)],
    [
      'leader',
      status.leaderId ?? (hasNoCoordinators(status) ? 'none needed: gateways track the members' : red('none')),
    ],
    ['log', `index ${status.index ?? '–'}, term ${status.term ?? '–'}`],
    ['asked', `${url}, ${status.ageMs === undefined ? '' : `${formatDuration(status.ageMs)} old`}`],
  ];
  for (const [name, value] of facts) terminal.print(`  ${dim(name.padEnd(9))}${value}`);
  if (status.isExposed === true)
    terminal.print(
      `  ${dim('access'.padEnd(9))}${yellow('open: anyone who can reach the cluster can change members')}  ${dim('docs/operating/security.md says how to close it')}`,
    );
  for (const brake of status.brakes) {
    terminal.print(
      `  ${dim('brake'.padEnd(9))}${yellow(brakeTitle(brake))} Since ${formatClock(brake.sinceUnixMs)} none of them is marked down for missing heartbeats alone.`,
    );
  }
  // A cordon outlasts the process, so such a member keeps its own line.
  const left = members.filter((one) => one.status === 'LEFT' && !marksOf(one).includes('cordoned'));
  const counted = new Set(left.length > 1 ? left : []);
  if (counted.size > 0) terminal.print(`  ${dim('left'.padEnd(9))}${formatLeft(left)}`);
  const unusual = members.filter((each) => each.status !== 'HEALTHY' || each.isUnknown || marksOf(each).length > 0);
  const [shown, hiddenCount] = cutList(
    unusual.filter((each) => !counted.has(each)),
    MEMBERS_SHOWN_MAX,
  );
  for (const member of shown) {
    const marks = marksOf(member)
      .map((mark) => ` ${yellow(mark)}`)
      .join('');
    terminal.print(
      `  ${member.nodeId}  ${paintMember(terminal.colours, member)}${marks}  ${dim(briefly(member, context.nowUnixMs()))}`,
    );
  }
  if (hiddenCount > 0)
    terminal.print(`  and ${formatNumber(hiddenCount)} more: ${sameCluster(terminal.command, 'members', options)}`);
  return isWell ? EXIT.ok : EXIT.unhealthy;
}

export async function runMembers(context: CliContext, options: ClusterOptions): Promise<ExitCode> {
  const { status } = await readStatus(urlsFor(context, options), tokenFor(context, options));
  const members = Object.values(status.membership).toSorted(
    (a, b) => a.service.localeCompare(b.service) || a.nodeId.localeCompare(b.nodeId, 'en', { numeric: true }),
  );
  if (options.json) context.terminal.print(JSON.stringify(members, null, 2));
  else printMembers(context, members);
  if (!options.json && !status.hasQuorum && status.source === 'gossip')
    context.terminal.print(
      '',
      'No quorum: gossip updates the status of members that take part in it. The other columns are old.',
    );
  return EXIT.ok;
}

/** `19 members have shut down: 17 of billing and 2 of search`. */
function formatLeft(left: readonly MemberStatusView[]): string {
  const counts = [...Map.groupBy(left, ({ service }) => service)]
    .toSorted(([, one], [, other]) => other.length - one.length)
    .map(([service, own]) => `${formatNumber(own.length)} of ${service}`);
  return `${formatCount(left.length, 'member')} have shut down: ${formatNames(counts)}`;
}

function isHealthy(status: ClusterStatus): boolean {
  // Require a healthy member, or an empty cluster would count as healthy while its last coordinator leaves.
  return (
    status.hasQuorum &&
    status.healthyNodes > 0 &&
    !Object.values(status.membership).some((member) => SICK.includes(member.status))
  );
}

export function printMembers(context: CliContext, members: readonly MemberStatusView[]): void {
  const { terminal } = context;
  const { dim, yellow } = terminal.colours;
  const hasMarks = members.some((member) => marksOf(member).length > 0);
  const columns = [
    { title: 'NODE' },
    { title: 'SERVICE' },
    { title: 'ZONE' },
    { title: 'STATUS' },
    ...(hasMarks ? [{ title: 'MARKS' }] : []),
    { title: 'SCORE', align: 'right' as const },
    { title: 'PHI', align: 'right' as const },
    { title: 'LAST BEAT', align: 'right' as const },
  ];
  const rows = members.map((member) => [
    member.nodeId,
    member.service,
    member.zone,
    paintMember(terminal.colours, member),
    ...(hasMarks ? [yellow(marksOf(member).join(' '))] : []),
    String(Math.round(member.healthScore)),
    member.phiScore.toFixed(1),
    formatDuration(context.nowUnixMs() - Date.parse(member.lastHeartbeatTime)),
  ]);
  const [titles = '', ...lines] = layOutTable(columns, rows);
  terminal.print(dim(titles));
  for (const line of lines) terminal.print(line);
  if (members.length === 0) terminal.print(dim('no members'));
}
