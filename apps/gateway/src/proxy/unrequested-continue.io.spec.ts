import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { buildConnector, Pool } from 'undici';
import { toleratingContinue } from './unrequested-continue.js';

const CONTINUE = 'HTTP/1.1 100 Continue\r\n\r\n';
const answer = (body: string): string => `HTTP/1.1 200 OK\r\nContent-Length: ${body.length}\r\n\r\n${body}`;

/** Answers of a member that writes these pieces for each request, one after the other on one connection. */
async function bodiesFrom(pieces: readonly string[], requests: number): Promise<string[]> {
  let connections = 0;
  const server = createServer({ noDelay: true }, (socket) => {
    connections += 1;
    const speak = async (): Promise<void> => {
      for (const piece of pieces) {
        socket.write(piece);
        await new Promise(setImmediate);
      }
    };
    socket.on('data', (bytes) => {
      if (bytes.toString().endsWith('x')) void speak();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const pool = new Pool(`http://127.0.0.1:${port}`, {
    connections: 1,
    connect: toleratingContinue(buildConnector({ timeout: 5000 })),
  });
  try {
    const bodies: string[] = [];
    for (let at = 0; at < requests; at++) {
      const { body } = await pool.request({ path: '/', method: 'POST', body: 'x' });
      bodies.push(await body.text());
    }
    expect(connections).toBe(1);
    return bodies;
  } finally {
    await pool.destroy();
    server.close();
  }
}

test.each([
  { name: 'at once with the answer', pieces: [CONTINUE + answer('fine')] },
  { name: 'before the answer', pieces: [CONTINUE, answer('fine')] },
  { name: 'several times', pieces: [CONTINUE + CONTINUE, CONTINUE, answer('fine')] },
  { name: 'byte by byte', pieces: `${CONTINUE}${answer('fine')}`.split('') },
  { name: 'not at all', pieces: [answer('fine')] },
])('`100 Continue` $name is passed over, and the connection goes on', async ({ pieces }) => {
  expect(await bodiesFrom(pieces, 2)).toEqual(['fine', 'fine']);
});

test('a body that reads like it is left as it is', async () => {
  const body = `${CONTINUE}more`;
  expect(await bodiesFrom([answer(body).slice(0, -body.length), body], 2)).toEqual([body, body]);
});
