/**
 * The consumer runs without the agent's hooks, and reports the failures of its database itself.
 *
 * @minutes 4
 */
import { rmSync } from 'node:fs';
import { clusterProblemsSchema, notificationSchema, TRAFFIC_WINDOW_MS } from '@muster/contracts';
import { CoordinatorGroup, programOf, scratchFolder, SECRET, Service } from '@muster/test-cluster';
import { OwnPostgres } from '@muster/test-servers';
import { Cable, eventually, freePort, Inbox } from '@muster/testing';

const WAIT_MS = 120_000;
const opened: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of opened.splice(0).toReversed()) await close();
}, WAIT_MS);

test.each([
  {
    what: 'refuses connections',
    harm: (cable: Cable) => cable.cut(),
    mend: (cable: Cable) => cable.mend(),
  },
  {
    what: 'is timing out',
    harm: (cable: Cable) => {
      cable.hush();
      cable.delayMs = 10_000;
    },
    mend: async (cable: Cable) => void (cable.delayMs = null),
  },
])(
  'a PostgreSQL of the log storage that $what is one problem, which says so',
  async ({ what, harm, mend }) => {
    const [postgres, inbox] = await Promise.all([OwnPostgres.start(), Inbox.open()]);
    const cable = new Cable(new URL(postgres.url));
    opened.push(
      () => postgres.stop(),
      () => inbox.close(),
      () => cable.cut(),
    );
    await cable.mend();
    const group = await CoordinatorGroup.start({
      count: 1,
      isApart: false,
      env: { MUSTER_NOTIFY_WEBHOOK_URL: inbox.url },
    });
    opened.push(() => group.stop());
    const start = async (role: 'producer' | 'consumer', env = {}) => {
      const [port, folder] = [String(await freePort()), scratchFolder(role)];
      opened.push(() => rmSync(folder, { recursive: true, force: true }));
      const service = Service.start(`${role}-1`, [programOf(role)], {
        MUSTER_NODE_ID: `${role}-1`,
        MUSTER_NODE_DATA_DIR: folder,
        MUSTER_HTTP_HOST: '127.0.0.1',
        MUSTER_HTTP_PORT: port,
        MUSTER_BUS_URL: group.busUrl,
        MUSTER_CLUSTER_COORDINATORS: group.urls.join(),
        MUSTER_CLUSTER_SECRET: SECRET,
        ...env,
      });
      opened.push(() => service.stop('SIGKILL'));
      return `http://127.0.0.1:${port}`;
    };
    const databaseUrl = Object.assign(new URL(postgres.url), { port: cable.port }).href;
    const consumer = await start('consumer', { MUSTER_DATABASE_URL: databaseUrl });
    await start('producer', { MUSTER_PRODUCER_RATE_PER_SECOND: '5' });
    const stored = () =>
      fetch(`${consumer}/logs/count`).then(
        async (answer) => ((await answer.json()) as { count: number }).count,
        () => 0,
      );
    await eventually('records are stored', stored, (count) => count > 50, WAIT_MS);
    const sent = () => inbox.received.flatMap(({ text }) => notificationSchema.parse(JSON.parse(text)).data.problems);

    harm(cable);
    await eventually('a message', sent, (all) => all.length > 0, WAIT_MS);
    // The outage lasts until its first failure has left the figures. From then on, every batch fails without a wait.
    const openForMs = async () => {
      const { problems } = clusterProblemsSchema.parse(await (await fetch(`${group.urls[0]}/cluster/problems`)).json());
      return Math.max(...problems.map(({ openedAtUnixMs, measuredAtUnixMs = 0 }) => measuredAtUnixMs - openedAtUnixMs));
    };
    await eventually('the outage lasts', openForMs, (ms) => ms > 2 * TRAFFIC_WINDOW_MS, WAIT_MS);
    await mend(cable);
    const all = await eventually('its end', sent, (now) => now.at(-1)?.change === 'closed', WAIT_MS);
    expect(all).toMatchObject([
      { title: `PostgreSQL at localhost:${cable.port} ${what}`, affected: [{ name: 'consumer' }] },
      { change: 'closed' },
    ]);
  },
  3 * WAIT_MS,
);
