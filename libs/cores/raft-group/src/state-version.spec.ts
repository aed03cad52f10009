/** The messages that name the members that block a state upgrade. */
import { upgradeRefusal, type Reader } from './state-version.js';

const reads = (nodeId: string, versionMax: number | null): Reader => ({
  nodeId,
  versionMax,
  problem: versionMax === null ? 'http://h:1: connection refused' : '',
});

test.each<{ readers: readonly Reader[]; says: string | null }>([
  { readers: [reads('a', 2), reads('b', 3)], says: null },
  {
    readers: [reads('a', 2), reads('b', 1)],
    says: "version 2 of the agreed state has to wait: 'b' reads up to version 1: start it with a later release",
  },
  {
    readers: [reads('a', 1), reads('b', null)],
    says: "version 2 of the agreed state has to wait: 'a' reads up to version 1: start it with a later release; 'b' does not report which versions it supports (http://h:1: connection refused): start it, or remove it from the group",
  },
])('$says', ({ readers, says }) => {
  expect(upgradeRefusal(2, readers)).toBe(says);
});
