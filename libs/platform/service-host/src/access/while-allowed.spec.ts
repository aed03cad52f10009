import { once } from 'node:events';
import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { whileAllowed } from './while-allowed.js';

const response = (): ServerResponse => new ServerResponse(new IncomingMessage(new Socket()));

test('a response outlives a check that fails, ends at the first refusal, and is not checked once it is closed', async () => {
  const [closed, open] = [response(), response()];
  whileAllowed(closed, async () => false, 1);
  closed.emit('close');
  const answers = [async () => true, () => Promise.reject(new Error('the store is away')), async () => false];
  whileAllowed(open, () => answers.shift()!(), 1);
  const socket = new Socket();
  open.assignSocket(socket);
  await once(socket, 'close');
  expect([answers.length, closed.destroyed]).toEqual([0, false]);
});
