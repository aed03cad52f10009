/** Follows secrets in a real error from a service under the packed preload to the API, the page and the webhook. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { programOf, ROOT, scratchFolder, Service } from '@muster/test-cluster';
import { eventually, freePort, Inbox } from '@muster/testing';
import { findChromium, launch, open } from '../testing/browser.ts';

const WAIT_MS = 90_000;
const PROGRAM = fileURLToPath(new URL('../testing/indiscreet-service.mjs', import.meta.url));
const PACK = "import('./tools/release/preload-bundle.mjs').then((it) => it.bundlePreload(...process.argv.slice(1)))";
const { DATABASE_URL = '', MUSTER_TEST_SEED = '1' } = process.env;
const SECRETS = ['Lovelace', 'josé@163.example', createHash('md5').update(MUSTER_TEST_SEED).digest('base64url')];
const ERROR = 'Could not send /reset/… with … to …@…: invalid input syntax for type integer';

const opened: (() => unknown)[] = [];
afterAll(async () => {
  for (const close of opened.splice(0).toReversed()) await close();
}, WAIT_MS);

/** `muster server` also listens on the next port. */
async function serverPort(): Promise<number> {
  const port = await freePort();
  return freePort(() => port + 1).then(() => port, serverPort);
}

async function start(inbox: Inbox): Promise<string> {
  const folder = scratchFolder('private');
  opened.push(() => rmSync(folder, { recursive: true, force: true }));
  const port = await serverPort();
  const args = [programOf('cli'), 'server', '--port', String(port), '--data', join(folder, 'data')];
  const server = Service.start('server', args, {
    MUSTER_ACCESS_OPEN: 'true',
    MUSTER_NOTIFY_WEBHOOK_URL: inbox.url,
    MUSTER_NOTIFY_WAIT_MS: '0',
  });
  opened.push(() => server.stop());
  const preload = join(folder, 'register.cjs');
  execFileSync(process.execPath, ['-e', PACK, ROOT, preload], { cwd: ROOT });
  await eventually(
    'the server',
    () => server.output,
    (text) => text.includes('Muster is ready'),
    WAIT_MS,
  );
  const url = `http://127.0.0.1:${port}`;
  const env = { DATABASE_URL, SECRETS: SECRETS.join(' '), MUSTER_URL: url, MUSTER_SERVICE: 'shop' };
  const shop = Service.start('shop', ['--require', preload, PROGRAM], env);
  opened.push(() => shop.stop());
  return url;
}

async function expectErrorsOnly(where: string, read: () => string | Promise<string>): Promise<void> {
  const text = await eventually(`the error in ${where}`, read, (seen) => seen.includes(ERROR), WAIT_MS);
  for (const secret of SECRETS) expect(text).not.toContain(secret);
}

(DATABASE_URL && findChromium() ? test : test.skip)(
  'the API, the webhook and the page show the errors of a service, and none of the values in them',
  async () => {
    const inbox = await Inbox.open();
    opened.push(() => inbox.close());
    const url = await start(inbox);
    const read = async (path: string): Promise<string> => (await fetch(url + path)).text();
    await expectErrorsOnly('the problems', () => read('/cluster/problems'));
    await expectErrorsOnly('the webhook', () => inbox.received.map(({ text }) => text).join('\n'));
    const browser = await launch();
    opened.push(() => browser.close());
    const { page } = await open(browser, `${url}/ui/problem?key=service/shop`);
    await expectErrorsOnly('the page', () => page.content());
  },
  3 * WAIT_MS,
);
