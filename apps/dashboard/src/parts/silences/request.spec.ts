import { requestOf } from './request.js';

const schedule = { time: '02:30', timeZone: 'UTC' };

test.each([
  ['acknowledged', 'key=a&reason=+on+it', { key: 'a', reason: 'on it' }],
  ['expected', 'key=a&symptom=bug&minutes=0', { key: 'a', symptom: 'bug' }],
  ['expected', 'key=a&hosts=*.example&minutes=1', { hosts: '*.example', forMs: 60_000 }],
  ['maintenance', 'key=a&minutes=1&when=now', { key: 'a', forMs: 60_000 }],
  [
    'maintenance',
    'key=a&minutes=1&when=later&from=2030-05-06T07:08',
    { key: 'a', forMs: 60_000, fromUnixMs: new Date(2030, 4, 6, 7, 8).getTime() },
  ],
  ['maintenance', 'key=a&minutes=1&when=daily&time=02:30&timeZone=UTC', { key: 'a', forMs: 60_000, schedule }],
  [
    'maintenance',
    'key=a&minutes=1&when=weekly&time=02:30&timeZone=UTC&days=sat&days=sun',
    { key: 'a', forMs: 60_000, schedule: { ...schedule, days: ['sat', 'sun'] } },
  ],
] as const)('the form for %s with %s asks for no more than that', (kind, fields, request) => {
  const form = new FormData();
  for (const [name, value] of new URLSearchParams(fields)) form.append(name, value);
  expect(requestOf(kind, form)).toEqual({ kind, ...request });
});
