import { answerKindOf, stopDeadlineOf } from './stop-deadline.js';

test.each([
  ['GET', null, 162_000],
  ['GET', { 'content-length': '9000000' }, 162_000],
  ['GET', { 'content-type': 'text/csv' }, 122_000],
  ['POST', { 'content-type': 'text/event-stream' }, 122_000],
  ['GET', { 'content-type': 'text/event-stream; charset=utf-8' }, 100_000],
])(
  'a %s of 40 s ago with the answer %j may go on until %i, if the gateway stops at 100 s',
  (method, headers, untilMs) => {
    const answer = headers && answerKindOf(method, headers);
    expect(stopDeadlineOf({ startedMs: 60_000, limitMs: 60_000, answer }, 100_000)).toBe(untilMs);
  },
);
