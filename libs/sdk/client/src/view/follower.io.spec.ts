import { createServer } from 'node:net';
import { failureOf, freePort, until } from '@muster/testing';
import { clientOf, closeAll, clusterOf, later } from '../../testing/cluster.js';
import { FakeWatchServer, memberAt } from '../../testing/fake-watch-server.js';

afterEach(closeAll);

const nobodyAt = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;

/** Takes what a client logs. */
function log(): { readonly lines: string[]; log: (line: string) => void; warn: (line: string) => void } {
  const lines: string[] = [];
  return { lines, log: (line) => lines.push(line), warn: (line) => lines.push(`warning: ${line}`) };
}

test('any address will do that is alive; others are learnt from it and take over', async () => {
  const { watchServer } = await clusterOf(1);
  const second = await FakeWatchServer.start([memberAt('http://127.0.0.1:9', { nodeId: 'billing-9' })]);
  second.index = 99;
  later(() => second.close());
  watchServer.set([memberAt(second.url, { nodeId: 'coordinator-2', service: 'coordinator' })]);
  const muster = clientOf(watchServer.url, { url: [await nobodyAt(), watchServer.url] });
  muster.service('billing');
  await until('the first', () => muster.status().source === `${watchServer.url}/`);
  await watchServer.close();
  expect((await muster.service('billing').pick()).nodeId).toBe('billing-9');
  expect(muster.status()).toMatchObject({ source: `${second.url}/`, hasQuorum: true, fault: null });
});

test('with the whole cluster gone calls go on with what was known last, and it is told once', async () => {
  const { watchServer } = await clusterOf(2);
  const logger = log();
  const muster = clientOf(watchServer.url, { logger });
  const billing = muster.service('billing');
  await billing.fetch('/');
  await watchServer.close();
  await until('the loss', () => logger.lines.length > 0);
  expect((await billing.fetch('/')).status).toBe(200);
  expect(muster.status()).toMatchObject({
    source: null,
    hasQuorum: false,
    fault: expect.stringContaining(watchServer.url),
  });
  const again = await FakeWatchServer.start(
    [memberAt('http://127.0.0.1:9', { nodeId: 'billing-3' })],
    watchServer.port,
  );
  later(() => again.close());
  await until('the cluster again', () => muster.status().source !== null);
  expect(logger.lines).toEqual([
    expect.stringMatching(/^warning: no updates from the cluster: using the instances known/),
    'the cluster is reachable again',
  ]);
});

test('a gateway without coordinators is warned of once, however often it is asked again', async () => {
  const { watchServer } = await clusterOf(1);
  watchServer.hasQuorum = false;
  const logger = log();
  const muster = clientOf(watchServer.url, { logger });
  muster.service('billing');
  await until('it is followed again', () => logger.lines.length > 0 && muster.status().source !== null);
  expect(logger.lines).toEqual([expect.stringMatching(/^warning: /)]);
  watchServer.hasQuorum = true;
  await until('the quorum is back', () => logger.lines.includes('the cluster is reachable again'));
});

test('one that lost its quorum is left for one that has it', async () => {
  const [alone, sound] = [await FakeWatchServer.start(), await FakeWatchServer.start()];
  later(() => alone.close());
  later(() => sound.close());
  alone.hasQuorum = false;
  const muster = clientOf('', { url: [alone.url, sound.url] });
  muster.service('billing');
  await until('the sound one', () => muster.status().source === `${sound.url}/` && muster.status().hasQuorum);
});

test('the token goes to the hosts that were named, and to no other', async () => {
  const { watchServer } = await clusterOf(1);
  const other = await FakeWatchServer.start();
  later(() => other.close());
  other.index = 99;
  const elsewhere = other.url.replace('127.0.0.1', 'localhost');
  watchServer.set([memberAt(elsewhere, { nodeId: 'gateway-2', service: 'gateway' })]);
  const muster = clientOf(watchServer.url, { token: 'secret' });
  muster.service('billing');
  await until('the first', () => muster.status().source !== null);
  await watchServer.close();
  await until('the other', () => other.asked.length > 0);
  expect(watchServer.asked[0]?.headers.authorization).toBe('Bearer secret');
  expect(other.asked[0]?.headers.authorization).toBeUndefined();
});

describe('an address that does not tell who is there is named, with what to change:', () => {
  const faultAt = async (url: string, token?: string): Promise<string> => {
    const muster = clientOf(url, { waitMs: 200, token });
    return (await failureOf(muster.service('billing').fetch('/'))).message;
  };

  test.each([
    [404, undefined, 'it answers 404, so it is no coordinator or gateway of Muster: check the address'],
    [200, undefined, 'it answers 200 with something else, so it is no coordinator or gateway'],
    [401, undefined, 'it wants a token with the role viewer (401): set the option token, or MUSTER_TOKEN'],
    [401, 'old', 'it does not know our token (401): bring one with the role viewer'],
    [403, 'weak', 'the role viewer is missing (403)'],
  ])('%i, with the token %s', async (status, token, message) => {
    const { watchServer } = await clusterOf(0);
    watchServer.refusal = { status, body: JSON.stringify({ message: 'the role viewer is missing' }) };
    expect(await faultAt(watchServer.url, token)).toContain(`${watchServer.url}: ${message}`);
  });

  test('nobody there', async () => {
    expect(await faultAt(await nobodyAt())).toContain('nobody listens there (ECONNREFUSED)');
  });

  test('something that is no web server', async () => {
    const server = createServer((socket) => socket.end('SSH-2.0-OpenSSH_9.6\r\n'));
    const port = await freePort();
    await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
    later(() => server.close());
    expect(await faultAt(`http://127.0.0.1:${port}`)).toContain('it does not speak HTTP: check the address');
  });
});
