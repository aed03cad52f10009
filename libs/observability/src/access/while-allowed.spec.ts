import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { until } from '@muster/testing';
import { whileAllowed } from './while-allowed.js';

const response = (): ServerResponse => new ServerResponse(new IncomingMessage(new Socket()));

test('a response outlives a check that fails, ends at the first refusal, and is not checked once it is closed', async () => {
  const [closed, open] = [response(), response()];
  whileAllowed(closed, async () => false, 1);
  closed.emit('close');
  const answers = [async () => true, () => Promise.reject(new Error('the store is away')), async () => false];
  whileAllowed(open, () => answers.shift()!(), 1);
  await until('it is ended', () => open.destroyed);
  expect([answers.length, closed.destroyed]).toEqual([0, false]);
});
