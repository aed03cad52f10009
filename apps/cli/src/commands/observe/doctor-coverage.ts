/** The part of `muster doctor` that asks which services do work that Muster does not count. */
import type { MemberStatusView } from '@muster/contracts';
import { plain } from '@muster/explain';
import { isOwnMember } from '@muster/membership';
import type { Token } from '../../cluster-client/http-json.js';
import { readPerformance } from '../../cluster-client/performance-client.js';
import type { Finding } from '../../terminal/finding.js';

/** Each service takes one request, so a larger cluster is asked about its first services only. */
const SERVICES_MAX = 100;
const AT_ONCE = 10;

/** Such work does not fail the command, because nothing is known to be wrong with it. */
export async function findUncountedWork(
  url: string,
  token: Token,
  members: readonly MemberStatusView[],
): Promise<Finding[]> {
  const names = members
    .filter((member) => !isOwnMember(member) && member.checked === undefined)
    .map(({ service }) => service);
  const waiting = [...new Set(names)].sort().slice(0, SERVICES_MAX);
  const ask = async (service: string): Promise<Finding[]> => {
    const uncounted = (await readPerformance(url, token, `service/${service}`, 1))?.uncounted;
    if (uncounted === undefined) return [];
    return [{ topic: 'unseen work', state: 'unknown', text: plain(`${service}: ${uncounted}`), remedy: null }];
  };
  const findings: Finding[] = [];
  while (waiting.length > 0) findings.push(...(await Promise.all(waiting.splice(0, AT_ONCE).map(ask))).flat());
  return findings;
}
