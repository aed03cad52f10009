import type { ServerResponse } from 'node:http';
import { TrpcAnswer } from './trpc.js';

test.each([
  ['/trpc/cart.get', '{"result":{"data":1}}', ['procedure cart.get']],
  [
    '/api/cart.get,cart.clear?batch=1',
    '[{"result":{"data":1}},{"result":{}}]',
    ['procedure cart.get', 'procedure cart.clear'],
  ],
  ['/users/alice?batch=1', '{"result":{"data":1}}', []],
  ['/users/alice?batch=1', '[{"result":"ok"}]', []],
])('the answer to %s with the body %s has the operations %j', (url, body, names) => {
  const response = { statusCode: 200, getHeader: () => undefined, req: { headers: {} } } as unknown as ServerResponse;
  const answer = TrpcAnswer.begin(url, response)!;
  answer.add(body);
  expect(answer.listOperations('GET /*').map(({ name }) => name)).toEqual(names);
});
