/** What `muster doctor` says of consumer groups and of the hand-over. Pure. */
import type { ConsumerGroups, MemberStatusView } from '@muster/contracts';
import { plain } from '@muster/explain';
import type { Finding } from './finding.js';
import { someOf } from './layout.js';

const finding = (state: Finding['state'], text: string, remedy: string | null = null): Finding => ({
  topic: 'groups',
  state,
  text: plain(text),
  remedy,
});

/** `answer` is null if the groups could not be read. */
export function ofGroups(answer: ConsumerGroups | null, living: readonly MemberStatusView[]): Finding[] {
  const { kafkas = [], groups = [] } = answer ?? {};
  const stuck = groups.filter(({ state }) => state === 'stuck').map(({ group }) => group);
  return [
    ...(stuck.length === 0 ? [] : [finding('wrong', `stuck: ${someOf(stuck)}`, '`muster groups`')]),
    ...kafkas.map(({ name, problem, handOver }) => {
      if (problem !== '') return finding('unknown', `Kafka "${name}": ${problem}`);
      if (handOver === undefined) return finding('ok', `those of Kafka "${name}" are watched`);
      return handOver.problem === ''
        ? finding('ok', `those of Kafka "${name}" are watched, and crashed members are removed from them`)
        : finding('wrong', `Kafka "${name}": ${handOver.problem}`, 'see docs/guides/stuck-consumers.md#hand-over');
    }),
    ...ofProbePorts({ kafkas, groups }, living),
  ];
}

function ofProbePorts({ kafkas, groups }: ConsumerGroups, living: readonly MemberStatusView[]): Finding[] {
  const removing = new Set(kafkas.filter(({ handOver }) => handOver !== undefined).map(({ name }) => name));
  const consuming = new Set(groups.flatMap(({ kafka, members }) => (removing.has(kafka ?? '') ? members : [])));
  const late = living.filter(
    ({ nodeId, probeUrl, httpUrl }) => consuming.has(nodeId) && (probeUrl ?? httpUrl) === null,
  );
  if (late.length === 0) return [];
  const text = `no probe port at ${someOf(late.map(({ nodeId }) => nodeId))}, so a hand-over takes about 15 s`;
  return [finding('wrong', text, "give its agent the option probe: { host: 'ITS ADDRESS' }")];
}
