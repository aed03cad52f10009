/** Keeps a report on one screen in a wide incident: its causes come first, and long lists are cut. Pure. */
import type { ClusterProblems } from '@muster/contracts';
import { formatNumber, plain } from '@muster/explain';
import type { Finding } from './finding.js';

const CAUSES_MAX = 3;
const OF_TOPIC_MAX = 5;

/** Returns the first items and the number of the others. A single further item is shown, since its count takes a line too. */
export function cutList<Item>(items: readonly Item[], countMax: number): [shown: readonly Item[], hiddenCount: number] {
  return items.length <= countMax + 1 ? [items, 0] : [items.slice(0, countMax), items.length - countMax];
}

/** Lists the titles of the open problems, which the coordinators send with the worst first. */
export function listCauses(answer: ClusterProblems | null): string[] {
  const [shown, hiddenCount] = cutList(answer?.problems ?? [], CAUSES_MAX);
  const titles = shown.map(({ severity, title }) => `${severity}: ${plain(title)}`);
  return hiddenCount === 0 ? titles : [...titles, `and ${formatNumber(hiddenCount)} more`];
}

/** Replaces the later faults of each topic by their number. */
export function cutFindings(findings: readonly Finding[]): Finding[] {
  const faultsByTopic = Map.groupBy(
    findings.filter(({ state }) => state === 'wrong'),
    ({ topic }) => topic,
  );
  const replacements = new Map<Finding, Finding[]>();
  for (const [topic, faults] of faultsByTopic) {
    const [shown, hiddenCount] = cutList(faults, OF_TOPIC_MAX);
    const rest: Finding = {
      topic,
      state: 'wrong',
      text: `and ${formatNumber(hiddenCount)} more`,
      remedy: '`muster doctor --json`',
    };
    for (const [index, fault] of faults.slice(shown.length).entries())
      replacements.set(fault, index === 0 ? [rest] : []);
  }
  return findings.flatMap((finding) => replacements.get(finding) ?? finding);
}
