import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { tlsFilesOf } from '@muster/config';
import { TestAuthority, until } from '@muster/testing';
import { HttpFront } from '../http-front.js';

const IDLE_MAX = 4;
const folder = mkdtempSync(join(tmpdir(), 'muster-idle-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each(['HTTP', 'HTTPS'])('%s: new connections replace the longest idle, and no stream or lane', async (scheme) => {
  const authority = await TestAuthority.create(folder, scheme);
  const files = scheme === 'HTTP' ? null : tlsFilesOf(await authority.issue('front'));
  const front = new HttpFront(100, files && { files, clientCerts: 'off', allowPlain: false }, IDLE_MAX);
  front.offerRaw(({ url }, response) => {
    if (url === '/stream') response.write('open');
    else response.end();
    return true;
  });
  front.offerUpgrades(
    (_request, stream) =>
      void stream
        .on('end', () => stream.destroy())
        .resume()
        .write('open'),
  );
  const port = await front.listen('127.0.0.1', 0);
  const request = async (path: string, headers = ''): Promise<Socket> => {
    const to = { host: '127.0.0.1', port };
    const socket = files === null ? connect(to) : connectTls({ ...to, ca: readFileSync(authority.caFile) });
    socket.on('error', () => undefined).write(`GET ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n${headers}\r\n`);
    await once(socket, 'data');
    return socket.resume();
  };
  const busy = [await request('/stream'), await request('/lane', 'Connection: Upgrade\r\nUpgrade: lane\r\n')];
  const idle = [await request('/')];
  try {
    for (let count = 0; count < 20; count++) {
      const silent = connect(port, '127.0.0.1').on('error', () => undefined);
      idle.push(silent.resume());
      await once(silent, 'connect');
    }
    idle.push(await request('/'));
    await until('the others are closed', () => idle.filter(({ closed }) => !closed).length === IDLE_MAX);
    expect([...busy, ...idle.slice(-IDLE_MAX)].filter(({ closed }) => closed)).toEqual([]);
  } finally {
    for (const socket of [...busy, ...idle]) socket.destroy();
    await front.close();
    files?.close();
  }
});
