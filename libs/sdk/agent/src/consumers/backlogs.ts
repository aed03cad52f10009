/** Collects the backlogs of the watched consumers for a heartbeat. */
import { type Backlog, BACKLOGS_MAX, type CheckResult } from '@muster/contracts';
import { shownTopic } from '../observe/work-names.js';
import type { Watch } from './watch.js';

/** The consumers that the agents of this process watch, each with the name of its check. */
export const checkNamesByWatch = new Map<Watch, string>();

/** `checks` are those of one agent, and so select its consumers. Undefined while all of them are up to date. */
export function listBacklogs(checks: readonly CheckResult[]): Backlog[] | undefined {
  const backlogs: Backlog[] = [];
  for (const [{ judge }, checkName] of checkNamesByWatch) {
    const backlog = judge.readBacklog();
    if (backlog === undefined || !checks.some(({ name }) => name === checkName)) continue;
    const topic = shownTopic(String(backlog.topic));
    if (isValid(backlog) && topic !== '') backlogs.push({ ...backlog, topic });
  }
  return backlogs.length === 0 ? undefined : backlogs.sort((a, b) => b.waitMs - a.waitMs).slice(0, BACKLOGS_MAX);
}

/** An application may give its port any number, and coordinators refuse a whole heartbeat for one that is no count. */
function isValid({ group, partition, records, growth, skew }: Backlog): boolean {
  const counts = [partition, records, growth?.records, growth?.handled, skew?.records, skew?.others];
  return group !== '' && counts.every((count = 0) => Number.isSafeInteger(count) && count >= 0);
}
