/** Why a service has or has not appeared, from what the cluster and the processes of this machine say. Pure. */
import type { PreloadStatus } from '@muster/agent';
import type { MemberStatusView, Problem } from '@muster/contracts';
import { formatReason, plain, reasonOf } from '@muster/explain';
import type { Finding } from './finding.js';

export interface NodeProcess {
  readonly pid: number;
  /** The service that its `package.json` names. */
  readonly named: string | undefined;
  readonly preload: PreloadStatus | 'absent' | 'silent';
}

export interface ServiceFacts {
  readonly service: string;
  /** All members, or why the cluster could not be queried. */
  readonly members:
    | readonly Pick<MemberStatusView, 'nodeId' | 'service' | 'status' | 'reason' | 'changedAtUnixMs'>[]
    | string;
  readonly problems: readonly Pick<Problem, 'service' | 'title' | 'reason' | 'advice'>[];
  /** Null on systems where processes cannot be queried. */
  readonly processes: readonly NodeProcess[] | null;
}

const NAMES_MAX = 10;
const PRELOAD = 'start it with MUSTER_URL and NODE_OPTIONS="--require muster-agent/register"';

const finding = (topic: string, state: Finding['state'], text: string, remedy: string | null = null): Finding => ({
  topic,
  state,
  text: plain(text),
  remedy,
});
const listed = (names: readonly string[]): string =>
  names.slice(0, NAMES_MAX).join(', ') + (names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '');

export function ofService(facts: ServiceFacts): Finding[] {
  const { service, problems, processes } = facts;
  const inCluster = ofMembers(facts);
  const hasAppeared = inCluster.state === 'ok';
  const here = (processes ?? [])
    .filter(({ named, preload }) => named === service || (typeof preload === 'object' && preload.service === service))
    .flatMap((one) => ofProcess(one, service, hasAppeared) ?? []);
  const nowhere = finding(
    'process',
    'unknown',
    processes === null ? 'processes can be asked only on Linux' : `no Node process of ${service} was found here`,
    `check its standard error for a line with "muster:"; if there is none, ${PRELOAD}`,
  );
  return [
    inCluster,
    ...problems
      .filter((one) => one.service === service)
      .map(({ title, reason, advice }) => finding('problem', 'wrong', `${title}: ${reason}`, advice)),
    ...(here.length > 0 || hasAppeared ? here : [nowhere]),
  ];
}

function ofMembers({ service, members }: ServiceFacts): Finding {
  if (typeof members === 'string') return finding('cluster', 'wrong', members);
  const own = members.filter((one) => one.service === service);
  const living = own.filter(({ status }) => status !== 'DOWN' && status !== 'LEFT');
  if (living.length > 0) return finding('members', 'ok', listed(living.map((one) => `${one.nodeId} is ${one.status}`)));
  const [gone] = own.toSorted((a, b) => b.changedAtUnixMs - a.changedAtUnixMs);
  if (gone !== undefined)
    return finding(
      'members',
      'wrong',
      `${gone.nodeId} is ${gone.status}: ${formatReason(reasonOf(gone))}`,
      `\`muster why ${gone.nodeId}\``,
    );
  const others = listed([...new Set(members.map((one) => one.service))].toSorted());
  return finding('members', 'wrong', `the cluster knows no member of ${service}${others && `, only of ${others}`}`);
}

/** Once the service has appeared, a process that does not try to join is taken for one of its scripts. */
function ofProcess({ pid, preload }: NodeProcess, service: string, hasAppeared: boolean): Finding | null {
  const said = (state: Finding['state'], text: string, remedy?: string): Finding =>
    finding('process', state, `pid ${pid}: ${text}`, remedy);
  if (preload === 'absent') return hasAppeared ? null : said('wrong', 'it runs without the preload', PRELOAD);
  if (preload === 'silent') return said('unknown', 'it does not answer: it is stopped, or its event loop is blocked');
  const { state, text } = preload;
  if (preload.service !== service)
    return hasAppeared
      ? null
      : said('wrong', `its variables name it ${preload.service}`, `set MUSTER_SERVICE=${service}`);
  if (state === 'failing') return said('wrong', text);
  if (hasAppeared) return state === 'joined' ? said('ok', text) : null;
  if (state === 'joined')
    return said('wrong', text, 'it reports to another cluster, or to one without a leader: compare its MUSTER_URL');
  if (state === 'waiting') return said('wrong', text, 'if it needs no port, set MUSTER_JOIN=start');
  return said('unknown', text);
}
