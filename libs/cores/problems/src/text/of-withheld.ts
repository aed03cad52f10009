/** Words what Muster itself withholds. No remedy opens a server, and no text quotes a sender that was refused. */
import type { JoinRefusal, ShedReason } from '@muster/contracts';
import { asSentence, briefly, exclusionRemedy, formatCount, formatNames, formatNumber, plain } from '@muster/explain';
import { formatAdoptCommand } from '@muster/report-texts';
import { sumBy } from '@muster/reports';
import type { Facts, Watched } from '../input/facts.js';
import { isStagingCopy } from '../symptoms/of-withheld.js';
import { filterByKind, type KeptOutSymptom, type ShedSymptom, type Symptom } from '../symptoms/symptom.js';
import { chooseVerb, joinSentences, listNodeIds } from './phrases.js';
import type { Wording, Words } from './words.js';

export const wordWithheld: Wording<'withheld'> = ({ symptoms }, { facts }) => {
  const [first] = symptoms;
  if (first?.kind === 'kept-out') return wordKeptOut(first, facts);
  if (first?.kind !== 'shed') return wordRefusedJoins(symptoms);
  return first.isOwnLimit ? wordOwnLimit(filterByKind('shed', symptoms)) : wordOverload(first);
};

function wordKeptOut({ service, members }: KeptOutSymptom, facts: Facts): Words {
  const example = members[0] as Watched;
  const { nodeId, excluded } = example;
  const lost = service.expected.find(({ status }) => status === 'DOWN');
  const whom = members.length === 1 ? 'its only running member' : 'all its running members';
  const reason = joinSentences(
    excluded
      ? `${nodeId} is running, but ${plain(excluded.detail)}.`
      : `${nodeId} is running, but an operator has evicted it.`,
    members.length > 1 && `Muster also keeps out ${formatNames(listNodeIds(members.slice(1)))}.`,
    lost && `${lost.nodeId} is down: ${briefly(lost, facts.nowUnixMs)}`,
  );
  const title = `${service.name} gets no requests from Muster, which excludes ${whom}`;
  if (excluded === undefined)
    return { title, reason, advice: 'Restart the evicted members: only a new process can join again.' };
  if (excluded.cause !== 'environment') return { title, reason, advice: exclusionRemedy(excluded) };
  const start = `Start the members of ${excluded.environment === undefined ? 'its own environment' : plain(excluded.environment)} again, or correct MUSTER_ENVIRONMENT on those that run.`;
  // A command that would send production's requests to a staging copy is not offered for copying.
  const adopt = isStagingCopy(example)
    ? ''
    : ` If the new name is intended, an operator can run ${formatAdoptCommand(nodeId)}`;
  return { title, reason, advice: start + adopt };
}

const GIVE_TOKEN =
  'Give each service a current token with the role agent, in MUSTER_TOKEN. If they have one, check that Muster was started with its usual data folder and file of tokens.';

/** The evidence completes "refuses agents at ADDRESS". */
const JOIN_TEXTS: Readonly<Record<JoinRefusal, readonly [evidence: string, advice: string]>> = {
  'no-token': ['that send no token', GIVE_TOKEN],
  'unknown-token': ['whose token is unknown or was replaced', GIVE_TOKEN],
  'not-permitted': [
    'whose token lacks the role agent, or is for another service or node',
    'Give each service a token with the role agent whose line in access.rolesFile covers its name and node id.',
  ],
  'local-only': [
    'because it has no tokens, and so serves only its own machine',
    'Give Muster tokens with access.rolesFile, and give each service one with the role agent in MUSTER_TOKEN.',
  ],
  'host-name': [
    'that call it by a host name that it does not know',
    'Use its address in MUSTER_URL, or add its own name to http.names.',
  ],
  'no-certificate': [
    'that show no trusted client certificate',
    'Give each service a certificate, with tls.certFile and tls.keyFile.',
  ],
  'plain-http': ['that connect without TLS', 'Begin MUSTER_URL with https:// at each service.'],
  protocol: ['that speak another version of its protocol', 'Run agents and coordinators of the same release.'],
};

const findJoinTexts = (reason: string): readonly [string, string] =>
  Object.hasOwn(JOIN_TEXTS, reason)
    ? JOIN_TEXTS[reason as JoinRefusal]
    : ['for a reason that its log gives', 'Read the log of that server.'];

const listDistinct = (names: readonly string[]): string[] => [...new Set(names)].sort();

function wordRefusedJoins(symptoms: readonly Symptom[]): Words {
  const refusals = filterByKind('turned-away', symptoms).flatMap((symptom) => symptom.refusals);
  const services = filterByKind('locked-out', symptoms).map(({ service }) => service.name);
  const byReason = [...Map.groupBy(refusals, ({ reason }) => reason)];
  const evidence = byReason.map(([reason, own]) => {
    const servers = listDistinct(own.map(({ by }) => by));
    const addresses = listDistinct(own.flatMap((refusal) => refusal.addresses));
    const at = addresses.length === 0 ? '' : ` at ${plain(formatNames(addresses))}`;
    return `${formatNames(servers)} ${chooseVerb(servers.length, 'refuses', 'refuse')} agents${at} ${findJoinTexts(reason)[0]}.`;
  });
  const advice = listDistinct(byReason.map(([reason]) => findJoinTexts(reason)[1])).join(' ');
  if (services.length === 0)
    return {
      title: 'Muster refuses agents that try to join',
      reason: joinSentences(...evidence),
      advice: `Check whether that address is yours; a stranger needs no action. ${advice}`,
    };
  return {
    title: `Muster refuses agents, and ${formatNames(services, 2)} ${chooseVerb(services.length, 'has', 'have')} no accepted member`,
    reason: joinSentences(...evidence) || 'The heartbeats of the running members come without a valid token.',
    advice: advice || `${GIVE_TOKEN} An agent that sends its heartbeats to Kafka must also reach the coordinators.`,
  };
}

const MORE_GATEWAYS = 'or run more gateways.';
const SHED_TEXTS: Readonly<Record<Exclude<ShedReason, `service-${string}`>, readonly [limit: string, advice: string]>> =
  {
    memory: ['its memory allows no more open requests', `Give the gateway more memory, ${MORE_GATEWAYS}`],
    'open-files': [
      'it has reached its limit of open files',
      `Raise the gateway's limit of open files, ${MORE_GATEWAYS}`,
    ],
    ports: ['it has no free local port', `Widen net.ipv4.ip_local_port_range on its host, ${MORE_GATEWAYS}`],
    cpu: ['it is short of CPU', `Raise gateway.threads, ${MORE_GATEWAYS}`],
    'inflight-max': ['it has reached gateway.inflightMax', 'Raise gateway.inflightMax.'],
    'streams-max': ['it has reached gateway.streamsMax', 'Raise or unset gateway.streamsMax.'],
    'upgrades-max': ['it has reached gateway.upgradesMax', 'Raise gateway.upgradesMax.'],
    'connections-per-member': [
      'it has reached gateway.connectionsPerMember',
      'Raise or unset gateway.connectionsPerMember.',
    ],
    internal: ['it meets an unexpected error', "Find the error in the gateway's log, and report it."],
  };

const findShedTexts = (reason: string): readonly [string, string] =>
  Object.hasOwn(SHED_TEXTS, reason)
    ? SHED_TEXTS[reason as keyof typeof SHED_TEXTS]
    : ['it has reached a limit', "Read the gateway's log."];

function wordOwnLimit(symptoms: readonly ShedSymptom[]): Words {
  const refusals = symptoms.flatMap((symptom) => symptom.refusals).toSorted((a, b) => b.failed - a.failed);
  const byReason = [...Map.groupBy(refusals, ({ reason }) => reason)];
  const evidence = byReason.map(([reason, own]) => {
    const gateways = formatNames(listDistinct(own.map(({ by }) => by.nodeId)));
    const limit = own[0]?.limit === undefined ? '' : ` (${formatNumber(own[0].limit)})`;
    const count = formatCount(
      sumBy(own, ({ failed }) => failed),
      'request',
    );
    return `${gateways} failed ${count} in the last 10 s. ${asSentence(findShedTexts(reason)[0] + limit)}`;
  });
  const services = formatNames(
    symptoms.map(({ service }) => service.name),
    2,
  );
  return {
    title: `Muster's gateway fails requests for ${services}: ${findShedTexts(refusals[0]?.reason ?? '')[0]}`,
    reason: joinSentences(...evidence),
    advice: byReason.map(([reason]) => findShedTexts(reason)[1]).join(' '),
  };
}

function wordOverload({ service: { name }, refusals, failed }: ShedSymptom): Words {
  const refused = `Muster's gateway refused ${formatCount(failed, 'request')} for it in the last 10 s`;
  return refusals.some(({ reason }) => reason === 'service-hung')
    ? {
        title: `${name} answers few of its requests, so Muster's gateway refuses further ones`,
        reason: `${refused}, to keep room for other services.`,
        advice: 'Check what its members are waiting for.',
      }
    : {
        title: `${name} is overloaded, so Muster's gateway refuses some of its requests`,
        reason: `${refused}, because more at once only made its answers slower.`,
        advice: 'Add members, or make them faster.',
      };
}
