import type { ReceiverRoute } from '@muster/contracts';
import { scopeOf } from './receiver-scope.js';

test.each<[ReceiverRoute, string[], string[]]>([
  [{ teams: [], minSeverity: 'warning' }, [], []],
  [{ teams: [], minSeverity: 'critical' }, ['only critical problems'], []],
  [
    { teams: ['pay', 'shop'], minSeverity: 'warning' },
    ['only problems of pay and shop'],
    ['only problems that no team receives'],
  ],
  [
    { teams: ['pay'], minSeverity: 'critical' },
    ['only critical problems of pay'],
    ['only problems that no team receives'],
  ],
])('the scopes of a receiver with %j, and of the default beside it', (route, own, ofDefault) => {
  const all = [
    { name: 'named/email', fault: '', route },
    { name: 'slack', fault: '' },
  ];
  expect(all.map((one) => scopeOf(one.route, all))).toEqual([own, ofDefault]);
});
