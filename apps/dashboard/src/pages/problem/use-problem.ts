/** Finds the problem that an address names: in the list of the latest ones, or else among the records of 30 days. */
import type { ClusterProblems, Problem } from '@muster/contracts';
import { findProblem } from '@muster/explain';
import { useRead } from '../../data/reads.js';
import { NO_SUCH_ROUTE } from '../../data/sources.js';
import type { Absence } from './heading.js';

/** An address that is not valid names no problem either. */
const UNKNOWN = [400, ...NO_SUCH_ROUTE];

/** Undefined while it loads. */
export function useProblem(
  key: string,
  opened: string | null,
  all: ClusterProblems | undefined,
): Problem | Absence | undefined {
  const listed = all && findProblem(all, key, opened === null ? undefined : Number(opened));
  const query = new URLSearchParams({ key, ...(opened !== null && { opened }) });
  const path = all === undefined || listed !== undefined ? null : `/cluster/problems/record?${query}`;
  const record = useRead<Problem>(path, { subject: 'this problem', everyMs: 5000, absentAt: UNKNOWN });
  if (listed !== undefined) return listed;
  // A closed problem does not change, but an open one that could be read earlier may have.
  if (record.fault !== null) return record.value?.closedAtUnixMs === undefined ? 'unreadable' : record.value;
  if (record.isAbsent) return all?.hasQuorum === false ? 'unreadable' : 'unknown';
  return record.value;
}
