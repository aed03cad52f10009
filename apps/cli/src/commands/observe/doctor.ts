/** `muster doctor`: what is wrong with the cluster, and what to do about it. */
import type { ConsumerGroups, MemberStatusView } from '@muster/contracts';
import { teamsByService } from '@muster/explain';
import { findOwnService, isOwnMember } from '@muster/membership';
import { askFirst, readStatus } from '../../cluster-client/cluster-client.js';
import { getJson, getText, type TextAnswer, type Token } from '../../cluster-client/http-json.js';
import { tryPort } from '../../cluster-client/port-probe.js';
import { readProblems } from '../../cluster-client/problems-client.js';
import { readRaft } from '../../cluster-client/raft-client.js';
import { pinnedPassAt, readTokenAt } from '../../cluster-client/token-rule.js';
import type { CliContext } from '../../context.js';
import { EXIT, type ExitCode } from '../../exit-codes.js';
import { SERVER_PORT, serverAt } from '../../local-cluster/running-servers.js';
import { findHome, type ProcessRow, readState } from '../../local-cluster/state-file.js';
import { type ClusterOptions, forSameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { diagnose, diagnoseLocal } from '../../terminal/diagnosis.js';
import { ofPlainCallers } from '../../terminal/encryption-findings.js';
import type { Finding, SelfReport } from '../../terminal/finding.js';
import { ofGroups } from '../../terminal/group-findings.js';
import { padRight } from '../../terminal/layout.js';
import { ofLimits } from '../../terminal/limit-findings.js';
import { ofMixtures } from '../../terminal/mixture-findings.js';
import { cutFindings, listCauses } from '../../terminal/one-screen.js';
import { ofReceivers, ofTeams } from '../../terminal/receiver-findings.js';
import { ofWithheld } from '../../terminal/withheld-findings.js';
import { findAccess } from './doctor-access.js';
import { findUncountedWork } from './doctor-coverage.js';
import { isGroups } from './groups.js';

const ANSWER_MS_MAX = 2_000;
/** Maximum number of members to query. In a larger cluster, this sample is enough. */
const QUERIED_MAX = 100;
const TOPIC_WIDTH = 'coordinators'.length;

export async function runDoctor(context: CliContext, options: ClusterOptions, service?: string): Promise<ExitCode> {
  const urls = urlsFor(context, options);
  const token = tokenFor(context, options);
  if (service !== undefined) {
    const { diagnoseService } = await import('./doctor-service.js');
    return show(context, options, await diagnoseService(service, urls.toReversed(), token));
  }
  const { status, url } = await readStatus(urls.toReversed(), token);
  const living = Object.values(status.membership).filter((one) => one.status !== 'DOWN' && one.status !== 'LEFT');
  const ownFirst = [...living.filter(isOwnMember), ...living.filter((member) => !isOwnMember(member))];
  const processes = options.url.length === 0 ? localProcesses(context, options, urls) : [];
  const [raft, groups, problems, reports, uncounted] = await Promise.all([
    readRaft(urls, token).catch(() => null),
    status.hasQuorum ? groupsOf(urls.toReversed(), token) : null,
    readProblems(urls.toReversed(), token, ANSWER_MS_MAX).catch(() => null),
    Promise.all(ownFirst.slice(0, QUERIED_MAX).map((member) => reportOf(context, member, token, processes))),
    findUncountedWork(url, token),
  ]);
  const findings = [
    ...diagnoseLocal(processes),
    ...diagnose(status, raft, reports, context.nowUnixMs()),
    ...(await findAccess(context, { urls, data: options.data, token }, status, raft)),
    ...ofPlainCallers(reports, living),
    ...ofMixtures(Object.values(status.membership)),
    ...ofGroups(groups, living),
    ...ofLimits(reports, problems),
    ...ofWithheld(problems),
    ...uncounted,
    ...ofReceivers(problems),
    ...ofTeams(problems, teamsByService(Object.values(status.membership))),
  ];
  return show(context, options, findings, listCauses(problems));
}

/** The processes of the cluster at `urls`, if that is one of this machine. */
function localProcesses(
  { cwd, env }: CliContext,
  { data }: ClusterOptions,
  urls: readonly string[],
): readonly ProcessRow[] {
  const states = [readState(findHome(cwd, data)), serverAt(env, SERVER_PORT)?.state];
  return states.find((state) => state?.urls[0] === urls[0])?.processes ?? [];
}

/** `causes` explain the faults that are found, and are no faults of the cluster by themselves. */
function show(
  { terminal }: CliContext,
  options: ClusterOptions,
  findings: readonly Finding[],
  causes: readonly string[] = [],
): ExitCode {
  const isWrong = findings.some(({ state }) => state === 'wrong');
  const ofCauses = causes.map((text, at): Finding => ({
    topic: 'problems',
    state: 'wrong',
    text,
    remedy: at === 0 ? '`muster problems`' : null,
  }));
  const { green, red, dim } = terminal.colours;
  if (options.json) terminal.print(JSON.stringify(findings, null, 2));
  else
    for (const { topic, state, text, remedy } of [...(isWrong ? ofCauses : []), ...cutFindings(findings)]) {
      const sign = state === 'ok' ? green('✓') : state === 'wrong' ? red('✗') : dim('?');
      const advice = remedy === null ? '' : dim(`  → ${forSameCluster(remedy, terminal.command, options)}`);
      terminal.print(
        `  ${sign} ${padRight(topic, TOPIC_WIDTH)}  ${forSameCluster(text, terminal.command, options)}${advice}`,
      );
    }
  return isWrong ? EXIT.unhealthy : EXIT.ok;
}

async function groupsOf(urls: readonly string[], token: Token): Promise<ConsumerGroups | null> {
  const answer: unknown = await askFirst(
    urls,
    (url, given) => getJson(`${url}/cluster/groups`, ANSWER_MS_MAX, { token: given }),
    { token },
  ).catch(() => null);
  return isGroups(answer) ? answer : null;
}

/** Sends no token: health endpoints are public, and Muster's own services get a pass. */
async function reportOf(
  context: CliContext,
  member: MemberStatusView,
  token: Token,
  processes: readonly ProcessRow[],
): Promise<SelfReport> {
  const { httpUrl, probeUrl } = member;
  const [readiness, metrics, ports] = await Promise.all([
    readinessOf(context, member, token),
    metricsOf(member, token, processes),
    Promise.all([httpUrl, probeUrl].filter((url) => typeof url === 'string').map((url) => tryPort(url, ANSWER_MS_MAX))),
  ]);
  const isMetricsRefused = metrics?.status === 401 || metrics?.status === 403;
  return { member, ...readiness, metrics: metrics?.text ?? '', isMetricsRefused, ports };
}

/** A process of this machine is asked on loopback, because the machine may be unable to resolve its own name. */
async function metricsOf(
  member: MemberStatusView,
  token: Token,
  processes: readonly ProcessRow[],
): Promise<TextAnswer | null> {
  const { httpUrl, nodeId } = member;
  if (httpUrl === null || !isOwnMember(member)) return null;
  const isOfServer = ['coordinator', 'gateway'].includes(findOwnService(member) ?? '');
  const pass = isOfServer ? pinnedPassAt(httpUrl, token) : readTokenAt(httpUrl, [], token);
  const url = processes.find((row) => row.nodeId === nodeId)?.httpUrl ?? httpUrl;
  return getText(`${url}/metrics`, ANSWER_MS_MAX, pass).catch(() => null);
}

async function readinessOf(
  context: CliContext,
  member: MemberStatusView,
  token: Token,
): Promise<Pick<SelfReport, 'failing' | 'aheadMs' | 'lag'>> {
  const none = { failing: null, aheadMs: null, lag: null };
  // A checked member gets no requests but the checks in its registration.
  if (member.httpUrl === null || member.checked !== undefined) return none;
  const requestedUnixMs = context.nowUnixMs();
  try {
    const answer = await getText(`${member.httpUrl}/health/ready`, ANSWER_MS_MAX);
    const hereUnixMs = (requestedUnixMs + context.nowUnixMs()) / 2;
    return {
      failing: failingIn(answer),
      // The `Date` header is rounded down to a second, so add half a second.
      aheadMs: answer.clockUnixMs === null ? null : answer.clockUnixMs + 500 - hereUnixMs,
      lag: findOwnService(member) === 'consumer' ? await lagOf(member.httpUrl, token) : null,
    };
  } catch {
    return none;
  }
}

/** The failing checks; null if the response is not a readiness report. */
function failingIn({ status, text }: TextAnswer): readonly string[] | null {
  const body = parsed(text) ?? {};
  const checks = Array.isArray(body['checks']) ? (body['checks'] as readonly Record<string, unknown>[]) : [];
  const failing = checks
    .filter(({ ok }) => ok === false)
    .map(({ name, detail }) => `${String(name)}: ${typeof detail === 'string' ? detail : 'fails'}`);
  if (status === 200 || failing.length > 0) return failing;
  // A status below 500 means that the route is missing or restricted.
  return status < 500 ? null : [`it answers ${status}`];
}

async function lagOf(url: string, token: Token): Promise<number | null> {
  const { status, text } = await getText(`${url}/stats`, ANSWER_MS_MAX, readTokenAt(url, [], token));
  const lag = status === 200 ? parsed(text)?.['lag'] : null;
  return typeof lag === 'number' ? lag : null;
}

function parsed(text: string): Record<string, unknown> | null {
  try {
    const body: unknown = JSON.parse(text);
    return typeof body === 'object' && body !== null ? (body as Record<string, unknown>) : null;
  } catch {
    return null;
  }
}
