import type { Silence } from '@muster/contracts';
import { describeAcknowledgement, describeOverlap, describeSentAlerts } from './silences.js';

test.each([
  [[], [/^No receiver/]],
  [['slack', 'pagerduty/email'], [/^Its receivers .* no more reminders/]],
  [['payments/alertmanager-2'], [/^Alertmanager .* keeps repeating .* repeat_interval/]],
  [
    ['pagerduty', 'slack'],
    [/^PagerDuty stops escalating.* neither your name nor your note/, /^Its other receivers/],
  ],
])('an acknowledgement promises only what %j will do', (receivers, sentences) => {
  expect(describeAcknowledgement(receivers)).toEqual(sentences.map((pattern) => expect.stringMatching(pattern)));
});

test('a silence warns only of receivers that repeat an alert by themselves', () => {
  expect(describeSentAlerts(['slack'])).toEqual([]);
  expect(describeSentAlerts(['pagerduty', 'alertmanager']).join(' ')).toMatch(/keeps escalating.*keeps repeating/);
});

test('an overlap names the other silence and the common end', () => {
  const silence: Silence = {
    id: 'a1',
    kind: 'maintenance',
    key: 'service/web',
    by: 'ada',
    reason: 'move',
    createdAtUnixMs: 0,
  };
  expect(describeOverlap({ silence, keys: [], overlapping: [silence], coveredUntilUnixMs: 7 }, String)).toEqual([
    'Another silence applies: a1 by ada (move). So service/web is covered until 7.',
  ]);
});
