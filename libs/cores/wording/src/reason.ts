/** Words the reason of a change, as the field `reason` gives it. */
import type { FaultDetail, MemberEvent, MemberRecord, OperatorAction, Reason, ReasonOf } from '@muster/contracts';
import { formatExit } from './exit.js';
import { exitOf } from './facts.js';
import { formatFault, formatSymptom, withDetail } from './fault.js';
import { cutToLength, formatCount, formatTenths } from './format.js';
import { IT, type Subject } from './subject.js';

/** The sentences that records carry beside their facts. */
export interface Wording {
  readonly reason: (reason: Reason) => string;
  readonly fault: (fault: FaultDetail) => string;
}

export const PLAIN_WORDS: Wording = {
  reason: (reason) => cutToLength(formatReason(reason)),
  fault: (fault) => cutToLength(formatFault(fault)),
};

/** The facts of a record's reason. Its sentence stands in for facts that are missing, or of a later release. */
export const reasonOf = ({ reason, reasonFacts }: Pick<MemberRecord, 'reason' | 'reasonFacts'>): Reason =>
  reasonFacts !== undefined && Object.hasOwn(SENTENCES, reasonFacts.kind)
    ? reasonFacts
    : { kind: 'text', text: reason };

/** The facts of a change other than of the status; undefined for a change of the status. */
export const updateOf = ({
  update,
  updateFacts,
}: Pick<MemberEvent['data'], 'update' | 'updateFacts'>): Reason | undefined =>
  update === undefined ? undefined : reasonOf({ reason: update, reasonFacts: updateFacts });

/** The two fields in which a record holds a reason. */
export const reasonFields = (reason: Reason, wording = PLAIN_WORDS): { reason: string; reasonFacts: Reason } => ({
  reason: wording.reason(reason),
  reasonFacts: reason,
});

/** The two fields in which a mark holds its detail. */
export const faultFields = (
  fault: FaultDetail,
  wording = PLAIN_WORDS,
): { detail: string; detailFacts: FaultDetail } => ({ detail: wording.fault(fault), detailFacts: fault });

export const PAST_TENSE: Readonly<Record<OperatorAction, string>> = {
  cordon: 'cordoned',
  uncordon: 'uncordoned',
  drain: 'drained',
  evict: 'evicted',
  forget: 'forgotten',
  adopt: 'adopted',
};

const REGISTRATIONS = {
  api: 'registered',
  consul: "registered by Consul's API",
  file: 'registered by the file of members',
};
const DEREGISTRATIONS = {
  request: 'deregistered',
  file: 'deregistered: not in the file of members',
  expiry: 'deregistered: DOWN for as long as its registration allows',
};
const GOSSIP = {
  runs: 'it runs, and no coordinator has admitted it yet',
  unreachable: 'other members cannot reach it',
  leaves: 'it said that it leaves',
};
const UNANSWERED = { refused: 'process has ended: ', stalled: 'process is not responding: ', silent: '' };

/** `no heartbeat for 12.0 s (phi 16.2)`, `drained by ada: new kernel`. */
export function formatReason(reason: Reason, subject: Subject = IT): string {
  const exit = exitOf(reason);
  const text = (SENTENCES[reason.kind] as Sentence<Reason>)(reason, subject);
  return exit === undefined ? text : `${text}; exit reason: ${formatExit(exit, subject)}`;
}

type Sentence<Facts> = (facts: Facts, subject: Subject) => string;

const SENTENCES: { readonly [Kind in Reason['kind']]: Sentence<ReasonOf<Kind>> } = {
  'first-heartbeat': () => 'first heartbeat',
  returned: ({ after }, { form }) => `started again after ${form('it was', 'they were')} ${after}`,
  restarted: () => 'restarted',
  'restarted-unannounced': ({ was }) => `restarted without leaving while ${was}`,
  refuted: (_, { form }) => `${form('was marked down, and sends', 'were marked down, and send')} heartbeats again`,
  steady: ({ beats }) => `${beats} heartbeats in a row`,
  stable: ({ forMs }) => `stable for ${formatTenths(forMs)}`,
  ready: () => 'ready for requests',
  responsive: formatResponse,
  score: (reason, subject) => withDetail(`health score ${reason.score}`, formatWeakness(reason, subject)),
  failing: ({ fault }, subject) => formatFault(fault, subject),
  recovered: (_, { form }) => `${form('it has', 'they have')} recovered`,
  'checks-pass': (_, { its, form }) => `${form('it passes', 'they pass')} ${its} checks`,
  crashed: formatLoss,
  stalled: formatLoss,
  silent: formatLoss,
  blocked: ({ forMs }, { form }) =>
    `${form('its event loop has', 'their event loops have')} been blocked for ${formatTenths(forMs)}`,
  lossy: ({ answered, probes }, { its }) =>
    `${its} heartbeats keep getting lost, and ${answered} of ${probes} probes were answered`,
  'check-unanswered': ({ detail, name, result }) => `${UNANSWERED[result]}the check ${name} fails: ${detail}`,
  'checks-void': ({ takenBy }, { its }) => `${its} address now belongs to ${takenBy}, a member of another service`,
  leaving: (_, { form }) => `${form('is', 'are')} shutting down`,
  left: () => 'left',
  'shut-down': ({ silenceMs }) =>
    silenceMs === undefined ? 'shut down' : `shutting down, then no heartbeat for ${formatTenths(silenceMs)}`,
  killed: () => 'killed after it ignored a request to stop',
  'ended-unwatched': () => 'ended while no coordinator was running',
  replaced: ({ healthy, service }) => `replaced: ${service} has ${formatCount(healthy, 'HEALTHY member')} without it`,
  expired: ({ status }) => (status === 'LEFT' ? 'forgotten: LEFT, and it has not come back' : 'DOWN for a long time'),
  superseded: ({ healthy, service, status }) =>
    `forgotten: ${status}, and ${service} has ${formatCount(healthy, 'HEALTHY member')} without it`,
  displaced: ({ membersMax, status }) =>
    `forgotten: ${status}, and a new member needs its place among the ${membersMax} that are kept`,
  unlisted: () => 'no longer a member',
  operator: formatOrder,
  maintenance: formatOrder,
  registered: ({ source }) => REGISTRATIONS[source],
  deregistered: ({ cause }) => DEREGISTRATIONS[cause],
  'checks-changed': ({ change }) => `a check was ${change}`,
  restored: () => 'brought back by an operator',
  'duplicate-id': (reason) =>
    `two processes use this node id, at ${formatAddresses(reason)}: give each its own node.id`,
  'address-taken': ({ service, takenBy }, { its }) =>
    `${its} address now belongs to ${takenBy} of the service ${service}`,
  'address-freed': (_, { its }) => `${its} address is no longer taken`,
  'address-verified': (_, { its }) => `no other service answers at ${its} address any more`,
  excluded: ({ detail }) => `excluded: ${detail}`,
  included: () => 'no longer excluded',
  'token-shown': (_, { its, form }) => `${form('has', 'have')} shown ${its} token`,
  rejudged: (_, { its }) => `${its} environment is judged again, because the rules have changed`,
  'mass-silence': ({ members, silent, zone }) =>
    `${silent} of ${members} members of ${zone ?? 'the cluster'} stopped sending heartbeats at once`,
  'most-back': () => 'most of them are back',
  'none-suspected': () => 'none of them is suspected any more',
  gossip: ({ news }) => `gossip: ${GOSSIP[news]}`,
  'caught-up': () => 'it was so when this coordinator caught up',
  text: ({ text }) => text,
};

export type Weakness = Pick<ReasonOf<'score'>, 'symptom' | 'fault'>;

/** What lowers the score most; empty if that is not known. */
export function formatWeakness({ symptom, fault }: Weakness, subject: Subject = IT): string {
  if (fault !== undefined) return formatFault(fault, subject);
  return symptom === undefined ? '' : formatSymptom(symptom, subject);
}

/** `http://a:80 and http://b:80`. */
export function formatAddresses({ older, newer, sharedUrl }: ReasonOf<'duplicate-id'>): string {
  return `${older} and ${newer}${sharedUrl === undefined ? '' : ` (both ${sharedUrl})`}`;
}

function formatResponse({ to }: ReasonOf<'responsive'>, { its, form }: Subject): string {
  if (to === 'heartbeats') return `${form('sends', 'send')} heartbeats again`;
  return `${form('answers', 'answer')} ${to === 'probes' ? 'probes' : `${its} checks again`}`;
}

function formatLoss(reason: ReasonOf<'crashed' | 'stalled' | 'silent'>): string {
  const { silenceMs, phi } = reason;
  const silence = `no heartbeat for ${formatTenths(silenceMs)}${phi === undefined ? '' : ` (phi ${phi.toFixed(1)})`}`;
  const names = reason.seenBy.join(', ');
  const seenBy = names === '' ? '' : ` (seen by ${names})`;
  if (reason.kind === 'stalled')
    return `process is not responding: connection accepted and not answered${seenBy}, ${silence}`;
  const closed = reason.hasHungUp ? ['its connection closed'] : [];
  return reason.kind === 'crashed'
    ? `process has ended: ${[...closed, `connection refused${seenBy}`, silence].join(', ')}`
    : [silence, ...closed, ...(names === '' ? [] : [`no answer to ${names}`])].join(', ');
}

/** The manual promises the phrase "forgotten by an operator" to the readers of events. */
function formatOrder(reason: ReasonOf<'operator' | 'maintenance'>): string {
  const action = reason.kind === 'operator' ? reason.action : reason.isOn ? 'cordon' : 'uncordon';
  return `${PAST_TENSE[action]} ${formatAuthor(reason)}`;
}

/** `by ada: new kernel`. */
export function formatAuthor(reason: ReasonOf<'operator' | 'maintenance'>): string {
  const author = reason.kind === 'operator' ? reason.by || 'an operator' : 'its maintenance mode';
  return `${withDetail(`by ${author}`, reason.comment)}${reason.isKept === true ? ' (kept)' : ''}`;
}
