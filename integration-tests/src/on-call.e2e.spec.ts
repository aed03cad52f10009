/** The commands of the person on call, through the gateway of a real server that is killed in between. */
import { notificationSchema, problemHistorySchema } from '@muster/contracts';
import { SERVER_WAIT_MS as WAIT_MS, TestServer } from '@muster/test-cluster';
import { Inbox, until } from '@muster/testing';

let server: TestServer;
let inbox: Inbox;
beforeAll(async () => void ([server, inbox] = await Promise.all([TestServer.plan(), Inbox.open()])));
afterAll(() => Promise.all([server.close(), inbox.close()]), WAIT_MS);

async function muster(line: string): Promise<string> {
  const command = server.muster([...line.split(' '), '--url', server.url], { USER: 'ada' });
  await command.succeeds(WAIT_MS);
  return command.output;
}

const texts = (): string =>
  inbox.received.map(({ text }) => notificationSchema.parse(JSON.parse(text)).data.text).join();
const sent = (pattern: RegExp): Promise<unknown> =>
  until(`a message with ${pattern}`, () => pattern.test(texts()), WAIT_MS);

test(
  'the channel learns who has a problem and nothing of maintenance; silences and history survive a kill',
  async () => {
    const env = {
      MUSTER_NOTIFY_WEBHOOK_URL: inbox.url,
      MUSTER_NOTIFY_WAIT_MS: '0',
      MUSTER_PROBLEMS_CLOSE_AFTER_MS: '0',
    };
    const first = await server.startOpen(env);
    const [mail, web] = await Promise.all([server.join('mail'), server.join('web')]);
    expect(await muster('maintenance mail --reason migration')).toContain('Maintenance: service/mail');
    expect(await muster('maintenance db:5432 --every sun --at 2:30 --time-zone Berlin')).toContain("'Berlin' is not a");
    await mail.kill();
    await server.answers('/cluster/problems', '"silenced"');
    await web.kill();
    await sent(/service\/web/);
    await muster('ack web --reason looking');
    await sent(/Acknowledged by ada: .*\nNote: looking\n.*service\/web/);
    await muster('forget web');
    await sent(/Resolved after .*\n(?:Lost in total: .*\n)?Key: service\/web/);

    await first.kill();
    await server.startOpen(env);
    const history = await server.answers('/cluster/problems/history?key=service/web', 'acknowledgedBy');
    expect(problemHistorySchema.parse(JSON.parse(history)).noisiest).toMatchObject([{ count: 1, sentCount: 1 }]);
    expect(await muster('problems --history')).toContain('sent, acknowledged by ada');
    expect(await muster('problems mail')).toMatch(/Silenced for maintenance by ada.*: migration/);
    expect(texts()).not.toContain('service/mail');
    expect(await muster('unsilence mail')).toContain('Ended the silence');
    expect(await muster('silences')).not.toContain('service/mail');
  },
  3 * WAIT_MS,
);
