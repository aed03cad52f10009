import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:http';
import { connect } from 'node:http2';
import { get as getByTls } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { tlsFilesOf } from '@muster/config';
import { TestAuthority } from '@muster/testing';
import { HttpFront } from '../http-front.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-protocols-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each([
  ['without a certificate', ['http']],
  ['with a certificate', ['http', 'https']],
])('a port %s speaks HTTP/1.1 and HTTP/2 by %s', async (_, schemes) => {
  const authority = await TestAuthority.create(folder, schemes.join('-'));
  const files = schemes.includes('https') ? tlsFilesOf(await authority.issue('front')) : null;
  const front = new HttpFront(0, files && { files, clientCerts: 'off', allowPlain: true }, 10, { streamsMax: 10 });
  front.offerRaw(
    ({ httpVersion }, response) => Boolean(response.end(httpVersion)),
    undefined,
    () => true,
  );
  const port = await front.listen('127.0.0.1', 0);
  const ca = readFileSync(authority.caFile);
  try {
    for (const scheme of schemes) {
      const url = `${scheme}://127.0.0.1:${port}`;
      const [answer] = await once((scheme === 'http' ? get : getByTls)(url, { ca, agent: false }), 'response');
      expect(await text(answer)).toBe('1.1');
      const session = connect(url, { ca }).on('error', () => undefined);
      expect(await text(session.request())).toBe('2.0');
      session.destroy();
    }
  } finally {
    await front.close();
  }
});
