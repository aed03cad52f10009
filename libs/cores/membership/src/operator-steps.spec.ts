import { action, applying, command } from '../testing/fixtures.js';
import { accountOf } from './account.js';
import { listOperatorSteps } from './operator-steps.js';

test.each([
  [['cordon', 'drain'], 'cordoned', ['cordoned'], [{ by: 'author of cordon', isKept: true }]],
  [['cordon', 'drain'], 'draining', ['draining'], [{ by: 'author of drain', isKept: true }]],
  [['cordon', 'drain'], undefined, [], []],
  [['cordon'], 'cordoned', ['cordoned'], [{ by: 'author of cordon' }]],
  [['drain'], 'cordoned', [], []],
] as const)('after %j, uncordon with keep %s leaves %j', (before, keep, marks, reasons) => {
  const { membership, apply } = applying();
  apply(command('join'));
  apply(command('admit'));
  for (const kind of before)
    apply({ ...action(kind), reason: { kind: 'operator', action: kind, by: `author of ${kind}`, comment: '' } });
  const recordNow = () => membership.member('a')!.record;
  for (const step of listOperatorSteps(
    { action: 'uncordon', reason: { kind: 'text', text: 'undone' }, keep },
    recordNow(),
    membership,
  ))
    apply({ ...action(step.kind), ...step });
  expect(recordNow().marks).toEqual(marks);
  expect(accountOf(membership, recordNow(), 0).marked?.map(({ reasonFacts }) => reasonFacts)).toMatchObject(reasons);
});
