/** What `muster doctor` says of the receivers of notifications. Pure. */
import type { ClusterProblems, ReceiverStatus } from '@muster/contracts';
import { plain, formatNames } from '@muster/explain';
import type { Finding } from './finding.js';

const topic = 'notify';
const ALIVE = 'alive';

/** `answer` is null if the problems could not be read. */
export function ofReceivers(answer: ClusterProblems | null): Finding[] {
  const receivers = answer?.receivers ?? null;
  return receivers === null ? [] : [...ofDelivery(receivers), ...ofDeadMansSwitch(receivers)];
}

function ofDelivery(receivers: readonly ReceiverStatus[]): Finding[] {
  const failing = receivers.filter(({ fault }) => fault !== '');
  if (failing.length > 0)
    return failing.map(({ name, fault, route }) => ({
      topic,
      state: 'wrong',
      text: plain(`${name}: ${fault}`),
      remedy: route === undefined ? '`muster notify test`' : `\`muster notify test ${plain(name)}\``,
    }));
  const names = receivers.map(({ name }) => name).filter((name) => name !== ALIVE);
  if (names.length > 0)
    return [{ topic, state: 'ok', text: plain(`problems are sent to ${formatNames(names, 8)}`), remedy: null }];
  const remedy = 'set a receiver, such as notify.emailTo or notify.slackUrl';
  return [{ topic, state: 'unknown', text: 'problems are sent to nobody', remedy }];
}

/** Its lack is no failure, because Muster cannot know what other monitoring there is. */
function ofDeadMansSwitch(receivers: readonly ReceiverStatus[]): Finding[] {
  if (receivers.some(({ name }) => name === ALIVE)) return [];
  const text = 'nothing watches Muster itself: if all coordinators stop, no message is sent';
  return [{ topic, state: 'unknown', text, remedy: 'set notify.aliveUrl, unless your own monitoring alerts on that' }];
}

/** Gaps in the routing by team. `teams`: by service. */
export function ofTeams(answer: ClusterProblems | null, teams: ReadonlyMap<string, string>): Finding[] {
  const receivers = (answer?.receivers ?? []).filter(({ name }) => name !== ALIVE);
  const routed = new Set(receivers.flatMap(({ route }) => route?.teams ?? []));
  if (routed.size === 0) return [];
  const findings: Finding[] = [];
  if (receivers.every(({ route }) => route?.teams.length))
    findings.push({
      topic,
      state: 'wrong',
      text: 'nobody is notified of problems without a team, such as those of Muster itself',
      remedy: 'set a default receiver, such as notify.emailTo or notify.slackUrl',
    });
  const tagged = new Set(teams.values());
  const note = (text: string, names: readonly string[]): void => {
    const remedy = 'compare the tag team with notify.receivers';
    if (names.length > 0)
      findings.push({ topic, state: 'unknown', text: plain(`${text} ${formatNames(names, 5)}`), remedy });
  };
  note(
    'no receiver has the team of',
    [...teams].flatMap(([service, team]) => (routed.has(team) ? [] : `${service} (${team})`)),
  );
  note(
    'no service has the team',
    [...routed].filter((team) => !tagged.has(team)),
  );
  return findings;
}
