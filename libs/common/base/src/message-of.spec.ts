import { runInNewContext } from 'node:vm';
import { messageOf } from './message-of.js';

test.each([
  ['an error', new Error('no'), 'no'],
  ['an error of another realm', runInNewContext('new Error("no")'), 'no'],
  ['an aggregate', new AggregateError([new Error('::1'), new Error('127.0.0.1')]), '::1; 127.0.0.1'],
  ['that of Promise.any', new AggregateError([new Error('no')], 'All promises were rejected'), 'no'],
  ['an error with only a code', Object.assign(new Error(), { code: 'ECONNRESET' }), 'ECONNRESET'],
  ['a text', 'no', 'no'],
  ['null', null, 'null'],
])('the message of %s', (_, thrown, message) => {
  expect(messageOf(thrown)).toBe(message);
});
