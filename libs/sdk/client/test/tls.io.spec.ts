import { mkdtemp, rm } from 'node:fs/promises';
import { readFileSync } from 'node:fs';
import { createServer, type ServerOptions } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { failureOf, freePort, TestAuthority } from '@muster/testing';
import { clientOf, closeAll, later } from '../testing/cluster.js';
import { FakeWatchServer, memberAt } from '../testing/fake-watch-server.js';

let folder: string;
let authority: TestAuthority;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-client-'));
  authority = await TestAuthority.create(folder);
});
afterAll(() => rm(folder, { recursive: true, force: true }));
afterEach(closeAll);

/** An HTTPS instance that requires a client certificate, and a fake coordinator that lists it. */
async function secured(options: ServerOptions = {}): Promise<FakeWatchServer> {
  const { certFile, keyFile } = await authority.issue('billing');
  const [cert, key, ca] = [certFile, keyFile, authority.caFile].map((file) => readFileSync(file));
  const server = createServer({ cert, key, ca, ...options }, (request, response) => void response.end(request.url));
  const port = await freePort();
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  const watchServer = await FakeWatchServer.start([memberAt(`https://127.0.0.1:${port}`)]);
  later(() => watchServer.close());
  later(() => {
    server.closeAllConnections();
    server.close();
  });
  return watchServer;
}

test('an instance at https:// is asked with the certificates that were given', async () => {
  const watchServer = await secured({ requestCert: true, rejectUnauthorized: true });
  const tls = { caFile: authority.caFile, ...(await authority.issue('orders')) };
  const billing = clientOf(watchServer.url, { tls }).service('billing');
  const answers = [await billing.fetch('/a'), await billing.fetch('/b')];
  expect(await Promise.all(answers.map((answer) => answer.text()))).toEqual(['/a', '/b']);
});

test('an authority that is not known is named as the reason', async () => {
  const watchServer = await secured();
  const failure = await failureOf(clientOf(watchServer.url, { tls: {} }).service('billing').fetch('/'));
  expect(failure.message).toContain('signed by an authority that is not known here: name that one in tls.caFile');
});

test('files that are no certificates fail the call, and are named', async () => {
  const watchServer = await secured();
  const tls = { caFile: authority.caFile, certFile: authority.caFile, keyFile: authority.caFile };
  const failure = await failureOf(clientOf(watchServer.url, { tls }).service('billing').fetch('/'));
  expect(failure.message).toContain(`${authority.caFile}: no certificate that can be used`);
});
