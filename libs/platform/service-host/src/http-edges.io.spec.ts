import { connect } from 'node:net';
import { httpSection, sections } from '@muster/config';
import { errorBodySchema } from '@muster/contracts';
import { Controller, Get, Module, Param, Post, Query } from '@nestjs/common';
import { z } from 'zod';
import { type RunningService, startService } from './start-service.js';

const schema = z.strictObject({ node: sections.node, log: sections.log, http: httpSection(0) });

@Controller('members')
class MembersController {
  @Get() list(@Query('q') q?: string): object {
    return { q };
  }
  @Get(':id') one(@Param('id') id: string): object {
    return { id };
  }
  @Post(':id/drain') drain(@Param('id') id: string): object {
    return { id };
  }
}
@Module({ controllers: [MembersController] })
class EdgeModule {}

let service: RunningService;
beforeAll(async () => {
  service = await startService({
    env: { MUSTER_HTTP_HOST: '127.0.0.1', MUSTER_LOG_LEVEL: 'silent' },
    service: 'edge',
    schema,
    build: () => EdgeModule,
    front: () => ({
      raw: (request, response) => {
        if (request.url !== '/raw') return false;
        response.end(JSON.stringify(request.rawHeaders.slice(0, 2)));
        return true;
      },
    }),
  });
});
afterAll(() => service.close());

/** Byte for byte, as no HTTP library would send it. */
async function answerTo(head: string): Promise<{ statusCode: number; headers: string; body: unknown }> {
  const socket = connect(service.port, '127.0.0.1', () => socket.write(`${head}\r\nConnection: close\r\n\r\n`));
  const chunks: Buffer[] = [];
  for await (const chunk of socket as AsyncIterable<Buffer>) chunks.push(chunk);
  const [headers = '', body = ''] = Buffer.concat(chunks).toString().split('\r\n\r\n');
  return { statusCode: Number(headers.split(' ')[1]), headers, body: body === '' ? null : JSON.parse(body) };
}

test('the longest name that a member may have is one like any other, percent-encoded too', async () => {
  const id = 'm'.repeat(128);
  expect((await answerTo(`GET /members/${id} HTTP/1.1\r\nHost: edge`)).body).toEqual({ id });
  expect((await answerTo(`GET /members/${'%6D'.repeat(128)} HTTP/1.1\r\nHost: edge`)).body).toEqual({ id });
});

describe('what never becomes a request is answered in the form of all errors', () => {
  const cases: [string, string, number, string][] = [
    ['letters beyond ASCII in the address', 'GET /members?q=für HTTP/1.1\r\nHost: edge', 400, 'percent-encoded'],
    ['headers without end', `GET /members HTTP/1.1\r\nHost: edge\r\nX-Long: ${'x'.repeat(20_000)}`, 431, '16 KB'],
    ['no HTTP', 'HELO edge', 400, 'not an HTTP request'],
    ['a path that cannot be decoded', 'GET /members/%zz HTTP/1.1\r\nHost: edge', 400, '%zz'],
    ['a name without end', `GET /members/${'m'.repeat(600)} HTTP/1.1\r\nHost: edge`, 414, 'mmm'],
  ];
  test.each(cases)('%s', async (_, head, statusCode, words) => {
    const answer = await answerTo(head);
    expect(errorBodySchema.parse(answer.body)).toMatchObject({
      statusCode,
      code: 'BAD_REQUEST',
      message: expect.stringContaining(words),
    });
    expect(answer.statusCode).toBe(statusCode);
  });
});

test.each([
  ['DELETE', '/members', 'GET, HEAD'],
  ['PUT', '/members/a?x=1', 'GET, HEAD'],
  ['GET', '/members/a/drain', 'POST'],
  ['POST', '/health/ready', 'GET, HEAD'],
])('%s %s is 405 and names what is possible', async (method, path, allowed) => {
  const { statusCode, headers, body } = await answerTo(`${method} ${path} HTTP/1.1\r\nHost: edge`);
  expect(headers.toLowerCase()).toContain(`\r\nallow: ${allowed.toLowerCase()}\r\n`);
  expect([statusCode, body]).toEqual([
    405,
    { statusCode: 405, code: 'METHOD_NOT_ALLOWED', message: `${method} is not possible here, only ${allowed}` },
  ]);
});

test('an address with scheme and host is the path after them, and its host is the one that counts', async () => {
  expect((await answerTo('GET http://127.0.0.1/members?q=1 HTTP/1.1\r\nHost: other')).body).toEqual({ q: '1' });
  expect((await answerTo('GET http://127.0.0.1 HTTP/1.1\r\nHost: other')).body).toMatchObject({ service: 'edge' });
  expect((await answerTo('GET http://127.0.0.1/raw HTTP/1.1\r\nHost: other')).body).toEqual(['Host', '127.0.0.1']);
  const page = 'POST http://other.example/members/a/drain HTTP/1.1\r\nHost: 127.0.0.1\r\nOrigin: http://other.example';
  expect((await answerTo(page)).statusCode).toBe(403);
});

test('/health and /actuator/health answer those who know other systems', async () => {
  const ask = (path: string) => answerTo(`GET ${path} HTTP/1.1\r\nHost: edge`);
  service.host.health.register('bus', () => ({ ok: true }));
  expect(await ask('/health')).toMatchObject({ statusCode: 200, body: { status: 'ready', service: 'edge' } });
  expect(await ask('/actuator/health')).toMatchObject({
    statusCode: 200,
    body: { status: 'UP', components: { bus: { status: 'UP' } } },
  });
  service.host.health.register('bus', () => ({ ok: false, detail: 'away' }));
  expect(await ask('/health')).toMatchObject({ statusCode: 503, body: { status: 'not-ready' } });
  expect(await ask('/actuator/health')).toMatchObject({
    statusCode: 503,
    body: { status: 'DOWN', components: { bus: { status: 'DOWN', details: { detail: 'away' } } } },
  });
  expect(await ask('/actuator/health/liveness')).toMatchObject({ statusCode: 200, body: { status: 'UP' } });
});
