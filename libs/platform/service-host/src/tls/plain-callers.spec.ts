import type { Socket } from 'node:net';
import { PlainCallers } from './plain-callers.js';

const TOKEN = { authorization: 'Bearer token' };
const from = (remoteAddress: string, more = {}) =>
  ({ remoteAddress, localAddress: '10.0.0.5', destroyed: false, ...more }) as Socket;

test('another machine is listed if it sends a token or a password without TLS', () => {
  const callers = new PlainCallers();
  callers.note({ headers: TOKEN, socket: from('::ffff:10.0.0.1') });
  callers.note({ headers: {}, method: 'POST', url: '/login', socket: from('10.0.0.2') });
  callers.note({ headers: {}, method: 'GET', url: '/health/ready', socket: from('10.0.0.3') });
  callers.note({ headers: TOKEN, socket: from('10.0.0.4', { encrypted: true }) });
  callers.note({ headers: TOKEN, socket: from('10.0.0.5') });
  callers.note({ headers: TOKEN, socket: from('127.0.0.1') });
  expect(callers.addresses()).toEqual(['10.0.0.1', '10.0.0.2']);
});

test('a caller is forgotten after ten minutes, unless its connection is open', () => {
  let nowMs = 0;
  const callers = new PlainCallers(() => nowMs);
  callers.note({ headers: TOKEN, socket: from('10.0.0.1') });
  callers.note({ headers: TOKEN, socket: from('10.0.0.2', { destroyed: true }) });
  nowMs = 600_000;
  expect(callers.addresses()).toHaveLength(2);
  nowMs += 1;
  expect(callers.addresses()).toEqual(['10.0.0.1']);
});

test('of a flood of callers, the latest 50 are kept', () => {
  const callers = new PlainCallers();
  for (let at = 1; at <= 200; at++) callers.note({ headers: TOKEN, socket: from(`10.0.1.${at}`) });
  expect([callers.addresses().length, callers.addresses().at(-1)]).toEqual([50, '10.0.1.200']);
});
