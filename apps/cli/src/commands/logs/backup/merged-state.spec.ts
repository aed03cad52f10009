import type { SavedState } from '@muster/contracts';
import { mergedState } from './merged-state.js';

const member = (nodeId: string, incarnation: number, status: string, ...marks: string[]) => ({
  record: { nodeId, incarnation, status, marks },
});
const stateOf = (clusterId: string, ...members: object[]) => ({ clusterId, state: { v: 2, members } }) as SavedState;

const SAVED = stateOf(
  'old',
  member('restarted', 1, 'DOWN', 'cordoned', 'damped', 'draining'),
  member('same', 1, 'SUSPECT', 'draining'),
  member('absent', 1, 'HEALTHY'),
);
const RUNNING = [member('restarted', 2, 'HEALTHY'), member('same', 1, 'HEALTHY'), member('new', 1, 'JOINING')];
const MARKED = [member('restarted', 2, 'HEALTHY', 'cordoned'), member('same', 1, 'HEALTHY', 'draining'), RUNNING[2]];

test('running members keep process and status, and get back the orders of operators', () => {
  expect(mergedState(SAVED, stateOf('old', ...RUNNING)).state.members).toEqual(MARKED);
});

test('a new group also gets the members that it has not seen', () => {
  expect(mergedState(SAVED, stateOf('new', ...RUNNING)).state.members).toEqual([
    ...MARKED,
    member('absent', 1, 'HEALTHY'),
  ]);
});
