/** Words the failures of DNS and of an egress proxy, through which the calls to many targets pass. */
import type { Failures } from '@muster/contracts';
import { asSentence, formatCount, formatNames } from '@muster/explain';
import { namespaceIn } from '@muster/membership';
import { formatDnsPodsCommand, formatFailure, formatLookupCommand } from '@muster/report-texts';
import {
  addressIn,
  type Calls,
  classifyFailure,
  stripPort,
  listCallingServices,
  sumBy,
  findCommonestFailure,
} from '@muster/reports';
import { extractKeyName, getFreshReport } from '../input/facts.js';
import type { CauseOf } from '../links/cause.js';
import { listCallsThroughStep } from '../verdict/of-targets.js';
import { joinSentences } from './phrases.js';
import { findAdviceFor } from './runtimes.js';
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
    `${formatCount(count, 'call')} from ${formatNames(listCallingServices(calls), 5)} failed or waited ${where} ${formatNames(hosts)}.`,
    failure && asSentence(`error: ${formatFailure(failure)}`),
  );

export const wordDns: Wording<'dns'> = (cause, { facts }) => {
  const evidence = gatherEvidence(cause);
  const { calls, hosts, isSilent } = evidence;
  const isPoolMeasured = calls.some(({ from }) => getFreshReport(from, facts)?.threadPool !== undefined);
  const mayBeThreadPool = isSilent && !isPoolMeasured && listCallingServices(calls).length === 1;
  const callers = calls.map(({ from }) => from);
  const isOnKubernetes = calls.some(({ from }) => namespaceIn(from.tags) !== undefined);
  return {
    title: isSilent ? 'DNS is not responding' : 'DNS lookups are failing',
    reason: formatEvidence(evidence, 'in the lookup of'),
    advice: joinSentences(
      isOnKubernetes
        ? `Check the cluster's DNS pods (needs the right to list pods in kube-system): ${formatDnsPodsCommand()}`
        : 'Check the name servers in /etc/resolv.conf, and the network to them.',
      `Try a lookup from where a caller runs: ${formatLookupCommand(hosts[0] ?? '')}`,
      mayBeThreadPool && findAdviceFor(callers, facts).slowLookups,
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
    return { state: 'rejects the login', advice: 'Check the credentials in the proxy setting of these services.' };
  const checkProxy = 'Check that proxy, and the network to it.';
  if (evidence.isSilent) return { state: 'is not responding', advice: checkProxy };
  if (symptoms.some(({ isUnconnected }) => isUnconnected)) return { state: 'is unreachable', advice: checkProxy };
  return {
    state: 'is not forwarding calls',
    advice: "Check that proxy's logs, its rules, and its own route to the internet.",
  };
}
