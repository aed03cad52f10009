/** An incident on a real server is recorded through its gateway, and replayed after the server has stopped. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { notificationSchema } from '@muster/contracts';
import { programOf, TestServer, SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { eventually, Inbox, TestProcess } from '@muster/testing';

const THROWS = "process.on('SIGHUP', () => { throw new RangeError('checksum mismatch'); });";
let server: TestServer;
let inbox: Inbox;
beforeAll(async () => void ([server, inbox] = await Promise.all([TestServer.plan(), Inbox.open()])));
afterAll(() => Promise.all([server.close(), inbox.close()]), WAIT_MS);

test(
  'a replay gives the message that the webhook got, and --no-texts leaves its error out, with a key and without',
  async () => {
    const running = await server.start({ MUSTER_NOTIFY_WEBHOOK_URL: inbox.url });
    const billing = await server.join('billing', {
      NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(THROWS)}`,
    });
    process.kill(billing.pid, 'SIGHUP');
    const sent = () =>
      inbox.received.map(({ text }) =>
        notificationSchema.parse(JSON.parse(text)).data.text.replaceAll(/\nhttp.*/g, ''),
      );
    const messages = await eventually('the message', sent, (all) => all.join().includes('checksum mismatch'), WAIT_MS);
    const [whole, bare] = [join(server.home, 'whole.gz'), join(server.home, 'bare.gz')];
    const recent = join(server.home, 'recent.gz');
    for (const args of [
      [bare, 'billing', '--no-texts'],
      [recent, '--no-texts'],
      [whole, 'billing'],
    ]) {
      const saving = server.muster(['problems', '--url', server.url, '--record', ...args]);
      await saving.succeeds(WAIT_MS);
      expect(saving.output).toContain('The replay finds the same problems');
    }
    const nameless = server.muster(['problems', '--url', server.url, '--record', '--no-texts']);
    expect([await nameless.succeeds(WAIT_MS), nameless.output]).toEqual([
      false,
      expect.stringContaining('name of a file'),
    ]);
    await running.stop();
    expect([whole, bare].map((file) => gunzipSync(readFileSync(file)).includes('checksum mismatch'))).toEqual([
      true,
      false,
    ]);
    expect(gunzipSync(readFileSync(recent)).includes('checksum mismatch')).toBe(false);
    const replay = new TestProcess(process.execPath, [programOf('cli'), 'replay', whole]);
    await replay.succeeds(WAIT_MS);
    expect(replay.output).toContain(
      messages.find((text) => text.includes('checksum mismatch'))?.replaceAll('\n', '\n  '),
    );
  },
  3 * WAIT_MS,
);
