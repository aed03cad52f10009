import { clusterOf, memberOf, registered, unchecked } from '../testing/members.js';
import { FILE, fileChanges } from './file-members.js';

const entry = registered('a', {}, FILE);

test.each([
  ['a new entry is registered', [entry], [], ['register a'], []],
  ['an agreed entry stays', [entry], [memberOf(entry)], [], []],
  ['an entry that is DOWN stays', [entry], [memberOf(entry, { status: 'DOWN' })], [], []],
  ['a changed entry is registered', [registered('a', { zone: 'b' }, FILE)], [memberOf(entry)], ['register a'], []],
  ['a removed entry is deregistered', [], [memberOf(entry)], ['deregister a'], []],
  ['it is deregistered only once', [], [unchecked('a', { status: 'LEFT', checked: entry.checked })], [], []],
  ['members of the API are left alone', [], [memberOf(registered('a'))], [], []],
  ['a live agent keeps its name', [entry], [unchecked('a')], [], ['a']],
  ['a dead agent loses its name', [entry], [unchecked('a', { status: 'DOWN' })], ['register a'], []],
])('%s', (_, wanted, members, changes, taken) => {
  const found = fileChanges(wanted, clusterOf(...members));
  expect([found.changes.map(({ kind, nodeId }) => `${kind} ${nodeId}`), found.taken]).toEqual([changes, taken]);
});
