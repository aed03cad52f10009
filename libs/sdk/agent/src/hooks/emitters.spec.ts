import { EventEmitter } from 'node:events';
import { whenConstructedAnywhere } from './emitters.js';

test('a class is found once, even if it had an instance before its method was wanted', () => {
  class Client extends EventEmitter {
    sendOrder(): void {}
  }
  const found: object[] = [];
  whenConstructedAnywhere('cancelOrder', (prototype) => found.push(prototype));
  const clients = [new Client()];
  whenConstructedAnywhere('sendOrder', (prototype) => found.push(prototype));
  clients.push(new Client(), new Client());
  expect(found).toEqual([Client.prototype]);
});
