/**
 * What Muster is for, on a real server and unchanged programs. Needs nothing but Node.
 *
 * @quick
 */
import { notificationSchema } from '@muster/contracts';
import { TestServer, SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { eventually, Inbox } from '@muster/testing';

const REQUESTS = 20;
/** Answers 500 when its call to `RATES_URL` fails. */
const CALLER = `require('node:http').createServer((_, out) => fetch(process.env.RATES_URL).then((answer) => answer.text())
  .then(() => out.end(), () => out.writeHead(500).end())).listen(0, '127.0.0.1');`;

let server: TestServer;
let inbox: Inbox;
beforeAll(async () => {
  [server, inbox] = await Promise.all([TestServer.plan(), Inbox.open()]);
  await server.start({ MUSTER_NOTIFY_WEBHOOK_URL: inbox.url });
}, WAIT_MS);
afterAll(() => Promise.all([server.close(), inbox.close()]), WAIT_MS);

/** The distinct answers to some requests through the gateway, each as its status and member. */
async function answersOf(service: string): Promise<string[]> {
  const ask = async (): Promise<string> => {
    const answer = await fetch(`${server.url}/svc/${service}/price`, {
      headers: server.headers,
      signal: AbortSignal.timeout(WAIT_MS),
    });
    await answer.text();
    return `${answer.status} ${answer.headers.get('x-muster-node')}`;
  };
  return [...new Set(await Promise.all(Array.from({ length: REQUESTS }, ask)))].toSorted();
}

const answersAre = (service: string, ...answers: string[]) =>
  eventually(
    `${service} answers ${answers.join()}`,
    () => answersOf(service),
    (seen) => seen.join() === answers.join(),
    WAIT_MS,
  );

const notifications = () => inbox.received.map(({ text }) => notificationSchema.parse(JSON.parse(text)).data);

test(
  'a dependency that fails under two preloaded services gives one message, which names it',
  async () => {
    const rates = await Inbox.open();
    const env = { RATES_URL: rates.url, MUSTER_NODE_TAGS: 'expose=true' };
    const key = `dependency/localhost:${new URL(rates.url).port}`;
    const services = ['billing', 'orders'];
    await Promise.all(services.map((name) => server.join(name, env, CALLER)));
    for (const name of services) await answersAre(name, `200 ${name}`);
    await rates.close();

    const problemsUnderLoad = async () => {
      await Promise.all(services.map(answersOf));
      return notifications().flatMap(({ problems }) => problems);
    };
    await eventually('a message', problemsUnderLoad, (problems) => problems.length > 0, WAIT_MS);
    expect(notifications()).toHaveLength(1);
    const [{ problems, text }] = notifications() as [ReturnType<typeof notifications>[number]];
    expect(problems).toMatchObject([{ key }]);
    for (const words of ['refuses connections', ...services]) expect(text).toContain(words);
    expect(JSON.parse(await server.read('/cluster/problems'))).toMatchObject({
      problems: [{ key }],
    });
  },
  3 * WAIT_MS,
);

test(
  'A8: a member that is killed is DOWN, and every request goes to the other one',
  async () => {
    const env = { MUSTER_SERVICE: 'web', MUSTER_NODE_TAGS: 'expose=true' };
    const [killed] = await Promise.all([server.join('web-1', env), server.join('web-2', env)]);
    await answersAre('web', '200 web-1', '200 web-2');
    process.kill(killed.pid, 'SIGKILL');
    await server.answers('/cluster/members/web-1', '"status":"DOWN"');
    expect(await answersOf('web')).toEqual(['200 web-2']);
  },
  3 * WAIT_MS,
);
