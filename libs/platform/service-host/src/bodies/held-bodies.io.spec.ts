import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import { onTimers } from '@muster/base';
import { httpSection, sections } from '@muster/config';
import { eventually, TestTimers, until } from '@muster/testing';
import { Controller, Module, Post } from '@nestjs/common';
import { z } from 'zod';
import { type RunningService, startService } from '../start-service.js';

const MIB = 1024 * 1024;
const schema = z.strictObject({ node: sections.node, log: sections.log, http: httpSection(0) });
/** No wait for room ends, and no sender is slow, until a test lets time pass. */
const timers = new TestTimers();
let gate = Promise.withResolvers<void>();
let entered = 0;

@Controller()
class BodiesController {
  @Post('quick') quick(): object {
    return {};
  }
  @Post('slow') async slow(): Promise<object> {
    entered++;
    await gate.promise;
    return {};
  }
}
@Module({ controllers: [BodiesController] })
class BodiesModule {}

let service: RunningService;
beforeAll(async () => {
  const env = { MUSTER_HTTP_HOST: '127.0.0.1', MUSTER_LOG_LEVEL: 'silent' };
  service = await startService({ env, service: 'bodies', schema, build: () => BodiesModule, ...onTimers(timers) });
});
beforeEach(() => {
  gate = Promise.withResolvers();
  entered = 0;
});
afterEach(async () => {
  gate.resolve();
  await eventually('all room is free', heldBytes, (bytes) => bytes === 0);
  // The next test begins without timers.
  await timers.advance(60_000);
});
afterAll(() => service.close());

const heldBytes = async (): Promise<number | undefined> =>
  (await service.host.metrics.getSingleMetric('http_bodies_held_bytes')?.get())?.values[0]?.value;
const textOf = (bytes: number): string => JSON.stringify('x'.repeat(bytes - 2));

function post(path: string, body: string | Readable, signal: AbortSignal | null = null): Promise<Response> {
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body, duplex: 'half', signal };
  return fetch(`${service.host.httpUrl}/${path}`, init as RequestInit);
}

function begin(framing: string): Socket {
  const socket = connect(service.port, '127.0.0.1').on('error', () => undefined);
  socket.write(`POST /quick HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n${framing}\r\n\r\n`);
  return socket.resume();
}

test('millions of small values are refused before they are built', async () => {
  const response = await post('quick', `[${'{},'.repeat(2_000_000)}{}]`);
  expect(await response.json()).toMatchObject({ statusCode: 413, message: expect.stringContaining('values') });
});

test.each([
  ['many bytes', () => textOf(7 * MIB)],
  ['many bytes of unknown length', () => Readable.from([Buffer.from(textOf(7 * MIB))])],
  ['many values', () => `[${'{},'.repeat(140_000)}{}]`],
])('bodies of %s take turns, and a small one passes them', async (_, body) => {
  const answers = Array.from({ length: 5 }, () => post('slow', body()));
  await until('a handler runs', () => entered > 0);
  expect((await post('quick', '{}')).status).toBe(201);
  expect(entered).toBe(1);
  gate.resolve();
  expect((await Promise.all(answers)).map(({ status }) => status)).toEqual([201, 201, 201, 201, 201]);
});

test('a body counts until its handler ends, also without a caller; who finds no room gets 503', async () => {
  const caller = new AbortController();
  const left = post('slow', textOf(15 * MIB), caller.signal).catch(() => 'left');
  await until('a handler runs', () => entered > 0);
  caller.abort();
  await left;
  await until('the service has seen it leave', () => timers.pendingCount === 1);
  let response: Response | undefined;
  void post('quick', textOf(2 * MIB)).then((answer) => (response = answer));
  await until('it waits for room', () => timers.pendingCount > 1);
  await timers.advance(5000);
  const refusal = await until('it is answered', () => response);
  expect(refusal.headers.get('retry-after')).toBe('1');
  expect(await refusal.json()).toMatchObject({ statusCode: 503, code: 'BODIES_EXHAUSTED' });
});

test('a sender that announces a body and sends nothing loses its room to one that waits', async () => {
  const closed = once(begin(`Content-Length: ${16 * MIB}`), 'close');
  await eventually('the room is taken', heldBytes, (bytes) => bytes === 16 * MIB);
  await timers.advance(3000);
  const answer = post('quick', textOf(MIB));
  await until('it waits for room', () => timers.pendingCount > 0);
  await timers.advance(500);
  expect((await answer).status).toBe(201);
  await closed;
});

test.each([MIB, 17 * MIB])('a sender that leaves after %d bytes of a body frees its room', async (bytes) => {
  const socket = begin('Transfer-Encoding: chunked');
  await new Promise((resolve) => socket.write(`${(2 * bytes).toString(16)}\r\n${'x'.repeat(bytes)}`, resolve));
  socket.destroy();
  expect((await post('quick', textOf(MIB))).status).toBe(201);
});
