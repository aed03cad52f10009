/** Words the failures of DNS and of an egress proxy, through which the calls to many targets pass. */
import type { Failures } from '@muster/contracts';
import { asSentence, formatCount, formatNames } from '@muster/explain';
import { namespaceIn } from '@muster/membership';
import {
  addressIn,
  type Calls,
  classifyFailure,
  formatFailure,
  stripPort,
  listCallingServices,
  sumBy,
  findCommonestFailure,
} from '@muster/reports';
import { extractKeyName, getFreshReport } from '../input/facts.js';
import type { CauseOf } from '../links/cause.js';
import { listCallsThroughStep } from '../verdict/of-targets.js';
import { chooseVerb, joinSentences } from './phrases.js';
import type { Wording } from './words.js';

interface StepEvidence {
  readonly calls: readonly Calls[];
  /** Counts the calls that have failed or waited. */
  readonly count: number;
  readonly hosts: readonly string[];
  readonly failure: Failures | undefined;
  /** If true, the calls get no answer at all, as opposed to an error. */
  readonly isSilent: boolean;
}

function gatherEvidence(cause: CauseOf<'dns' | 'egress'>): StepEvidence {
  const symptoms = listCallsThroughStep(cause);
  const calls = symptoms.flatMap((symptom) => symptom.calls);
  const failure = findCommonestFailure(calls);
  return {
    calls,
    count: sumBy(symptoms, ({ failed, slow }) => failed + slow),
    hosts: [...new Set(calls.map(({ to }) => stripPort(addressIn(to)?.place ?? to)))].sort(),
    failure,
    isSilent: failure === undefined || classifyFailure(failure) === 'timeout',
  };
}

const formatEvidence = ({ calls, count, hosts, failure }: StepEvidence, where: string): string =>
  joinSentences(
    `${formatCount(count, 'call')} of ${formatNames(listCallingServices(calls), 5)} ${chooseVerb(count, 'has', 'have')} failed or waited ${where} ${formatNames(hosts)}.`,
    failure && asSentence(`the error: ${formatFailure(failure)}`),
  );

export const wordDns: Wording<'dns'> = (cause, { facts }) => {
  const evidence = gatherEvidence(cause);
  const { calls, hosts, isSilent } = evidence;
  const isPoolMeasured = calls.some(({ from }) => getFreshReport(from, facts)?.threadPool !== undefined);
  const mayBeThreadPool = isSilent && !isPoolMeasured && listCallingServices(calls).length === 1;
  const isOnKubernetes = calls.some(({ from }) => namespaceIn(from.tags) !== undefined);
  return {
    title: isSilent ? 'DNS does not answer' : 'DNS lookups fail',
    reason: formatEvidence(evidence, 'in the lookup of'),
    advice: joinSentences(
      isOnKubernetes
        ? "Check the cluster's DNS: kubectl -n kube-system get pods -l k8s-app=kube-dns."
        : 'Check the name servers in /etc/resolv.conf, and the network to them.',
      `To try a lookup, run getent hosts ${hosts[0]} beside a caller.`,
      mayBeThreadPool && "If that is quick, other work fills Node's thread pool.",
    ),
  };
};

export const wordEgressProxy: Wording<'egress'> = (cause) => {
  const evidence = gatherEvidence(cause);
  const { state, advice } = wordProxyState(cause, evidence);
  return {
    title: `The egress proxy at ${extractKeyName(cause.key)} ${state}`,
    reason: formatEvidence(evidence, 'there, on the way to'),
    advice,
  };
};

function wordProxyState({ symptoms }: CauseOf<'egress'>, evidence: StepEvidence): Record<'state' | 'advice', string> {
  if (evidence.failure?.code === '407')
    return { state: 'refuses the login', advice: 'Check the credentials in the proxy setting of these services.' };
  const checkProxy = 'Check that proxy, and the network to it.';
  if (evidence.isSilent) return { state: 'does not answer', advice: checkProxy };
  if (symptoms.some(({ isUnconnected }) => isUnconnected)) return { state: 'cannot be reached', advice: checkProxy };
  return {
    state: 'does not pass calls on',
    advice: "Check that proxy's log, its rules, and its own way to the internet.",
  };
}
