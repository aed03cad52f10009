import { eventIdOf } from './cursor.js';
import { watchQuery } from './watch-query.js';

const asked = (query: string, lastEventId?: string) =>
  watchQuery({ url: `/cluster/watch${query}`, headers: { 'last-event-id': lastEventId } });

test('who asks for no detail gets what the first release told, from a snapshot on, whatever its browser sends', () => {
  for (const query of ['', '?detail=', '?other=1'])
    expect(asked(query, 'from another stream')).toEqual({ detail: null, cursor: null });
});

test('who asks for a detail resumes by the id of the last event, as it came', () => {
  expect(asked('?detail=brief')).toEqual({ detail: 'brief', cursor: null });
  const clusterId = '1f3a9c02-5a54-4c67-9d0c-0f9d5d0c7c11';
  expect(asked('?detail=full', eventIdOf(4711, clusterId))).toEqual({
    detail: 'full',
    cursor: { index: 4711, cluster: '1f3a9c02' },
  });
  expect(asked('?detail=brief', eventIdOf(0, null)).cursor).toEqual({ index: 0, cluster: '' });
});

test.each([
  ['?detail=Short', undefined, "detail is 'Short': give one of full, brief"],
  ['?detail=brief', '-5', "Last-Event-ID is '-5'"],
  ['?detail=brief', '12-xyz', "Last-Event-ID is '12-xyz'"],
  ['?detail=brief', '9'.repeat(400), 'leave it out to begin with a snapshot'],
])('%s with the id %s is refused with the value and the remedy', (query, id, message) => {
  expect(() => asked(query, id)).toThrow(message);
});
