import { countRecordsByTopic } from './kafka-records.js';

const paid = { topic: 'paid', messages: [{}, {}] };

test.each([
  ['one topic', paid, { paid: 2 }],
  ['a batch', { topicMessages: [paid, { topic: 'sent', messages: [{}] }, paid] }, { paid: 4, sent: 1 }],
  ['messages with topics', { messages: [{ topic: 'a' }, { topic: 'b' }, { topic: 'a' }] }, { a: 2, b: 1 }],
  ['no argument', undefined, {}],
  ['messages that are no list', { topic: 'paid', messages: 'text' }, { paid: 0 }],
  ['a topic that is no string', { topic: 7, messages: [{}] }, {}],
])('records are counted by topic for %s', (_, given, counts) => {
  expect(Object.fromEntries(countRecordsByTopic(given))).toEqual(counts);
});
