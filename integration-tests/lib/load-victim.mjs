/**
 * Chooses the member that load-test.sh kills, from the cluster's status on stdin. Prints `kill ID`, `wait REASON` when
 * a choice is about to become possible, or `none`.
 */
import { readFileSync } from 'node:fs';

const { hasQuorum, membership } = JSON.parse(readFileSync(0, 'utf8'));
const isServing = ({ status }) => status === 'HEALTHY' || status === 'DEGRADED';
const isExpectedToServe = ({ status }) => status === 'JOINING' || status === 'SUSPECT';
const membersOf = (service) =>
  Object.values(membership)
    .filter((member) => member.service === service)
    .sort((first, second) => (first.nodeId < second.nodeId ? -1 : 1));

/** The verdict for one service, of which `countMin` members must serve before one is killed. Null if it has too few. */
function chooseAmong(members, countMin) {
  const serving = members.filter(isServing);
  // The last one is taken because simulate-failure.sh takes the first, and a second failure doubles the time to HEALTHY.
  if (serving.length >= countMin) return `kill ${serving.at(-1).nodeId}`;
  const expected = members.filter(isExpectedToServe);
  if (serving.length + expected.length < countMin) return null;
  return `wait ${expected.map(({ nodeId, status }) => `${nodeId} is ${status}`).join(', ')}`;
}

// The load passes through these services, so a member of theirs that is not admitted yet would distort the result.
const joining = ['gateway', 'consumer'].flatMap(membersOf).find(({ status }) => status === 'JOINING');

if (!hasQuorum) console.log('wait the cluster has no quorum');
else if (joining !== undefined) console.log(`wait ${joining.nodeId} is JOINING`);
else console.log(chooseAmong(membersOf('producer'), 2) ?? chooseAmong(membersOf('node'), 1) ?? 'none');
