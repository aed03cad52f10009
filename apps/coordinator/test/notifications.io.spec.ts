/** Whole coordinators tell receivers that behave, hang, redirect and refuse. */
import { randomBytes } from 'node:crypto';
import { loadConfig } from '@muster/config';
import { type ClusterProblems, clusterProblemsSchema, notificationSchema } from '@muster/contracts';
import { eventually, ForwardProxy, Inbox, type Received, until } from '@muster/testing';
import { Webhook } from 'standardwebhooks';
import { coordinatorSchema } from '../src/config.js';
import { beating, endAll, overBus, start } from '../testing/coordinator-app.js';
import { CoordinatorTrio } from '../testing/coordinator-trio.js';
import { loneCluster } from '../testing/lone-cluster.js';
import { mailServer } from '../testing/mail-server.js';
import { MemoryBus } from '../testing/memory-bus.js';

const QUICK = { MUSTER_NOTIFY_WAIT_MS: '0', MUSTER_PROBLEMS_CLOSE_AFTER_MS: '0' };
const VITALS = { cpuProcess: 0.1, cpuHost: 0.2, memory: 0.3, eventLoopDelayMs: 5, errorRate: 0 };
const HOOK = '/hook/T0PSECRET';
let inbox: Inbox;
beforeEach(async () => void (inbox = await Inbox.open()));
afterEach(async () => {
  await inbox.close();
  await endAll();
});

const changesIn = (received: readonly Received[]): string[] =>
  received.flatMap(({ text }) =>
    notificationSchema.parse(JSON.parse(text)).data.problems.map(({ change, key }) => `${change} ${key}`),
  );
const problemsAt = async (url: string): Promise<ClusterProblems> =>
  clusterProblemsSchema.parse(await (await fetch(`${url}/cluster/problems`)).json());

/** The problems that PagerDuty has an alert for. */
function openAlerts(): string[] {
  const alerts = new Map<string, string | undefined>();
  for (const { text } of inbox.at('/pager')) {
    const event = JSON.parse(text) as { dedup_key: string; payload?: { custom_details: { problem: string } } };
    alerts.set(event.dedup_key, event.payload?.custom_details.problem);
  }
  return [...alerts.values()].filter((key) => key !== undefined);
}

/** A member whose critical check the test can fail. */
function member(bus: MemoryBus, service: string, tags = {}): (detail: string | null) => void {
  const checks = [{ name: 'db', ok: true, critical: true, detail: '' }];
  beating({ nodeId: `${service}-1`, service, tags, vitals: { ...VITALS, checks } }, overBus(bus));
  return (detail) => void (checks[0] = { name: 'db', critical: true, ok: detail === null, detail: detail ?? '' });
}

test('a problem reaches a webhook, signed with each secret, while Slack hangs; it is muted, and it closes', async () => {
  const secrets = [1, 2].map(() => `whsec_${randomBytes(32).toString('base64')}`);
  inbox.answer = (response, { path }) => path === '/slack' || response.end();
  const coordinator = await start(new MemoryBus(), {
    ...QUICK,
    MUSTER_NOTIFY_WEBHOOK_URL: inbox.url + HOOK,
    MUSTER_NOTIFY_WEBHOOK_SECRET: secrets.join(','),
    MUSTER_NOTIFY_SLACK_URL: `${inbox.url}/slack`,
    MUSTER_NOTIFY_ALERTMANAGER_URL: `${inbox.url}/am/`,
    MUSTER_NOTIFY_ALIVE_URL: `${inbox.url}/alive`,
    MUSTER_NOTIFY_PAGE_URL: 'https://muster.example/ui/',
    MUSTER_NOTIFY_LINKS: 'logs: https://logs.example/?s={service}&m={member}',
  });
  const [web, mail] = [member(coordinator.bus, 'web'), member(coordinator.bus, 'mail')];
  await Promise.all([coordinator.until('web-1', 'HEALTHY'), coordinator.until('mail-1', 'HEALTHY')]);
  const muted = await coordinator.postTo('/cluster/problems/mute', { key: 'service/mail', forMs: 60_000, by: 'ada' });
  expect(muted.body).toMatchObject({ mute: { reason: 'muted by ada' }, isOpen: false });
  mail('refused');
  web('<!channel> refusé');
  const { text, headers } = await until('the webhook is called', () => inbox.at(HOOK)[0]);
  for (const secret of secrets)
    expect(new Webhook(secret).verify(text, headers as Record<string, string>)).toMatchObject({
      data: {
        problems: [
          {
            title: 'web is down: web-1 is failing a critical health check',
            reason: 'It fails the check db: <!channel> refusé.',
            link: expect.stringMatching(/^https:..muster.example.ui.problem\?key=service%2Fweb&opened=\d+$/),
            links: [{ name: 'Logs', url: 'https://logs.example/?s=web&m=web-1' }],
          },
        ],
      },
    });
  const listed = await eventually(
    'both are listed',
    () => problemsAt(coordinator.url),
    ({ problems }) => problems.length === 2,
  );
  expect(new Set(listed.problems.map(({ links }) => links?.[0]?.url))).toEqual(
    new Set(['https://logs.example/?s=mail&m=mail-1', 'https://logs.example/?s=web&m=web-1']),
  );
  web(null);
  await until('the closing is told', () => inbox.at(HOOK)[1] !== undefined && inbox.at('/am/api/v2/alerts')[1]);
  expect(changesIn(inbox.at(HOOK))).toEqual(['opened service/web', 'closed service/web']);
  expect(inbox.at('/slack').map((one) => one.text)).toEqual([expect.stringContaining('&lt;!channel&gt;')]);
  expect(inbox.at('/alive')).toMatchObject([{ method: 'GET' }]);
  expect((await coordinator.postTo('/cluster/problems/mute', { key: 'mail', forMs: 1 })).code).toBe(400);
  for (const [key, advice] of [
    ['service/Web', 'Did you mean web?'],
    ['cluster/buss', 'cluster/bus,'],
    [`zone/${'z'.repeat(65)}`, 'at most 64'],
  ] as const) {
    expect(await coordinator.postTo('/cluster/problems/mute', { key, forMs: 1 })).toMatchObject({
      code: 400,
      body: { message: expect.stringContaining(advice) },
    });
    expect((await coordinator.postTo('/cluster/problems/mute', { key, forMs: 0 })).code).toBe(200);
  }
});

test('a team gets its mail and a pager each problem, while another mail hangs; one receiver can be tested', async () => {
  const { address, mails, close } = await mailServer({
    disabledCommands: ['STARTTLS', 'AUTH'],
    onRcptTo: (to, _, done) => void (to.address === 'hangs@example.com' || done()),
  });
  try {
    const coordinator = await start(new MemoryBus(), {
      ...QUICK,
      MUSTER_NOTIFY_WEBHOOK_URL: inbox.url + HOOK,
      MUSTER_NOTIFY_PAGERDUTY_URL: `${inbox.url}/pager`,
      MUSTER_NOTIFY_SMTP_URL: `smtp://${address}`,
      MUSTER_NOTIFY_EMAIL_FROM: 'muster@example.com',
      MUSTER_NOTIFY_EMAIL_TO: 'hangs@example.com',
      MUSTER_NOTIFY_RECEIVERS: `{shop: {team: shop, emailTo: shop@example.com}, shop-2: {pagerdutyKey: ${'k'.repeat(32)}}}`,
    });
    const [web, legacy] = [member(coordinator.bus, 'web', { team: 'shop' }), member(coordinator.bus, 'legacy')];
    await Promise.all([coordinator.until('web-1', 'HEALTHY'), coordinator.until('legacy-1', 'HEALTHY')]);
    web('refused');
    legacy('disk full');
    await until('all are notified', () => mails[0] && inbox.at(HOOK)[0] && inbox.at('/pager')[1]);
    expect(mails).toMatchObject([
      { recipients: ['shop@example.com'], subject: expect.stringContaining('web is down') },
    ]);
    expect(changesIn(inbox.at(HOOK))).toEqual(['opened service/legacy']);
    const sendTest = (receiver: string) => coordinator.postTo('/cluster/notifications/test', { receiver });
    expect((await sendTest('shop')).body).toMatchObject({ receivers: [{ name: 'shop/email', fault: '' }] });
    expect(await sendTest('sho')).toMatchObject({
      code: 400,
      body: { message: expect.stringContaining('shop-2/pagerduty') },
    });
  } finally {
    await close();
  }
});

test('429 is heeded and retried with the same id; a redirect is not followed; no answer shows an address', async () => {
  inbox.answer = (response, { path }) => {
    if (path !== HOOK) return response.writeHead(302, { location: '/elsewhere' }).end(`Moved from ${path}`);
    return inbox.at(HOOK).length === 1 ? response.writeHead(429, { 'retry-after': '2' }).end() : response.end();
  };
  const closed = await Inbox.open();
  const deadUrl = closed.url;
  await closed.close();
  const coordinator = await start(new MemoryBus(), {
    ...QUICK,
    MUSTER_NOTIFY_WEBHOOK_URL: inbox.url + HOOK,
    MUSTER_NOTIFY_SLACK_URL: `${inbox.url}/slack/T0PSECRET`,
    MUSTER_NOTIFY_ALERTMANAGER_URL: `${deadUrl}/T0PSECRET`,
  });
  const web = member(coordinator.bus, 'web');
  await coordinator.until('web-1', 'HEALTHY');
  web('refused');
  const second = await until('it is tried again', () => inbox.at(HOOK)[1]);
  const first = inbox.at(HOOK)[0]!;
  expect(second.atUnixMs - first.atUnixMs).toBeGreaterThanOrEqual(2000);
  expect(second.headers['webhook-id']).toBe(first.headers['webhook-id']);
  expect(second.headers['webhook-signature']).toBeUndefined();
  const trial = await coordinator.postTo('/cluster/notifications/test', {});
  expect(trial.body).toMatchObject({
    receivers: [
      { name: 'webhook', fault: '' },
      { name: 'slack', fault: 'it answered 302, and redirects are not followed: set the final address' },
      { name: 'alertmanager', fault: 'it refuses connections' },
    ],
  });
  expect(inbox.at('/elsewhere')).toEqual([]);
  const metrics = await eventually(
    "Slack's message counts as waiting",
    async () => (await fetch(`${coordinator.url}/metrics`)).text(),
    (text) => text.includes('coordinator_notifications_waiting{receiver="slack"} 1\n'),
  );
  expect(JSON.stringify([trial, await problemsAt(coordinator.url), metrics])).not.toContain('T0PSECRET');
});

test('500 services that are down are counted in every format, through the proxy of the environment', async () => {
  const proxy = await ForwardProxy.open('T0PSECRET');
  process.env['http_proxy'] = proxy.url;
  try {
    const outside = inbox.url.replace('127.0.0.1', 'hooks.test');
    const coordinator = await start(new MemoryBus(), {
      ...QUICK,
      MUSTER_PROBLEMS_MIN_MEMBERS: Array.from({ length: 500 }, (_, at) => `s${at}=1`).join(),
      MUSTER_PROBLEMS_GRACE_MS: '1000',
      MUSTER_NOTIFY_WEBHOOK_URL: `${outside}/webhook`,
      MUSTER_NOTIFY_SLACK_URL: `${outside}/slack`,
      MUSTER_NOTIFY_TEAMS_URL: `${outside}/teams`,
      MUSTER_NOTIFY_DISCORD_URL: `${outside}/api/webhooks/1/a?thread_id=7`,
      MUSTER_NOTIFY_GOOGLE_CHAT_URL: `${outside}/chat?key=a&token=b%3D`,
      MUSTER_NOTIFY_ALIVE_URL: `${outside}/alive`,
      MUSTER_NOTIFY_ALERTMANAGER_URL: inbox.url,
    });
    const paths = [
      '/webhook',
      '/slack',
      '/teams',
      '/api/v10/webhooks/1/a?thread_id=7&wait=true',
      '/chat?key=a&token=b%3D',
    ];
    for (const path of [...paths, '/api/v2/alerts'])
      await until(path, () => inbox.at(path).find(({ text }) => text.includes('300 open problems beyond the 200')));
    expect(new Set(proxy.seen)).toEqual(
      new Set([`GET ${outside}/alive`, ...paths.map((path) => `POST ${outside}${path}`)]),
    );
    const metrics = await (await fetch(`${coordinator.url}/metrics`)).text();
    expect(metrics).toMatch(/cluster_problems\{severity="critical".*\} 500/);
    for (const [behaviour, fault] of [
      [403, 'it answered 403 (through the proxy in http_proxy)'],
      [407, 'the proxy in http_proxy answered 407: it wants a valid log-in, as in http://USER:PASSWORD@HOST:PORT'],
    ] as const) {
      proxy.behaviour = behaviour;
      expect((await coordinator.postTo('/cluster/notifications/test', {})).body).toMatchObject({
        receivers: ['webhook', 'slack', 'teams', 'discord', 'google-chat', 'alertmanager', 'alive'].map((name) => ({
          name,
          fault: name === 'alertmanager' ? '' : fault,
        })),
      });
    }
  } finally {
    delete process.env['http_proxy'];
    await proxy.close();
  }
});

test('a mute that arrives with the first election waits for the version of the new group', async () => {
  const { postTo } = await start();
  const mute = () => postTo('/cluster/problems/mute', { key: 'service/mail', forMs: 60_000 });
  const first = await eventually('a leader answers', mute, ({ code }) => code !== 503);
  expect(first).toMatchObject({ code: 200, body: { mute: { key: 'service/mail' } } });
});

test('a bus that starts later than the coordinator has the time of grace, and one that was up has 5 s', async () => {
  const bus = new MemoryBus();
  const statusOf = bus.status.bind(bus);
  let wasUp = false;
  bus.status = () => ({ ...statusOf(), sinceUnixMs: Date.now() - 10_000, wasUp });
  bus.take();
  await start(bus, {
    ...QUICK,
    MUSTER_NOTIFY_WEBHOOK_URL: inbox.url + HOOK,
    MUSTER_NOTIFY_ALIVE_URL: `${inbox.url}/alive`,
    MUSTER_NOTIFY_ALIVE_EVERY_MS: '1000',
  });
  const polled = (): Promise<unknown> => {
    const before = inbox.at('/alive').length;
    return until('the leader has looked for problems three times', () => inbox.at('/alive')[before + 2]);
  };
  await polled();
  bus.giveBack();
  await polled();
  expect(inbox.at(HOOK)).toEqual([]);
  wasUp = true;
  bus.take();
  await until('the outage is told', () => inbox.at(HOOK)[0]);
  expect(changesIn(inbox.at(HOOK))).toEqual(['opened cluster/bus']);
});

test('a new leader repeats nothing and tells the closing; a coordinator that is left alone says so', async () => {
  const trio = await CoordinatorTrio.start({ ...QUICK, MUSTER_NOTIFY_WEBHOOK_URL: inbox.url + HOOK });
  try {
    const web = member(trio.bus, 'web');
    const first = await trio.leader();
    await trio.until(first, 'web-1', 'HEALTHY');
    const ofWeb = (): string[] => changesIn(inbox.received).filter((change) => change.endsWith('/web'));
    web('refused');
    await until('it is recorded as told', () =>
      first.cluster.problemState.told.some(({ key, receiver }) => key === 'service/web' && receiver === 'webhook'),
    );
    const leader = await trio.handOver();
    expect((await problemsAt(first.url)).problems).toContainEqual(expect.objectContaining({ key: 'service/web' }));
    web(null);
    await until('the closing is told', () => ofWeb().length > 1);
    expect(ofWeb()).toEqual(['opened service/web', 'closed service/web']);
    for (const other of trio.others(leader)) await trio.end(other);
    await until('the loss is told', () => changesIn(inbox.received).includes('opened cluster/majority'));
    expect((await problemsAt(leader.url)).problems[0]?.title).toBe(
      `Muster has lost quorum: ${leader.nodeId} cannot reach a majority of the coordinators`,
    );
  } finally {
    await trio.close();
  }
});

test('the default hears of a team whose channel is archived, and a pager whose answers are lost gets its resolve', async () => {
  inbox.answer = (response, { path, text }) =>
    text.includes('"trigger"') ? response.destroy() : response.writeHead(path === '/slack' ? 410 : 200).end();
  const coordinator = await start(new MemoryBus(), {
    ...QUICK,
    MUSTER_NOTIFY_WEBHOOK_URL: inbox.url + HOOK,
    MUSTER_NOTIFY_PAGERDUTY_URL: `${inbox.url}/pager`,
    MUSTER_NOTIFY_RECEIVERS: `{shop: {team: shop, slackUrl: "${inbox.url}/slack"}, all: {pagerdutyKey: ${'k'.repeat(32)}}}`,
  });
  const web = member(coordinator.bus, 'web', { team: 'shop' });
  await coordinator.until('web-1', 'HEALTHY');
  web('refused');
  const { text } = await until('the default stands in', () => inbox.at(HOOK)[0]);
  expect(text).toContain('Sent here because shop/slack cannot be reached: it answered 410');
  expect(openAlerts()).toEqual(['service/web']);
  web(null);
  await until('all is closed', () => inbox.at(HOOK)[1] && openAlerts().length === 0);
  expect(changesIn(inbox.at(HOOK))).toEqual(['opened service/web', 'closed service/web']);
});

test('the page about a lost majority is resolved after a restart of all coordinators', async () => {
  const env = {
    ...QUICK,
    MUSTER_NOTIFY_PAGERDUTY_URL: `${inbox.url}/pager`,
    MUSTER_NOTIFY_PAGERDUTY_KEY: 'k'.repeat(32),
  };
  const trio = await CoordinatorTrio.start(env);
  try {
    const [last, nodeIds] = [await trio.leader(), [...trio.places.keys()]];
    for (const other of trio.others(last)) await trio.end(other);
    await until('the loss is paged', () => openAlerts().includes('cluster/majority'));
    await trio.end(last);
    await Promise.all(nodeIds.map((nodeId) => trio.open(nodeId, env)));
    await until('it is resolved', () => !openAlerts().includes('cluster/majority'));
    expect(inbox.at('/pager').filter(({ text }) => text.includes('cluster/majority'))).toHaveLength(1);
  } finally {
    await trio.close();
  }
});

test('the book is part of a snapshot, no part of a backup, and needs state version 3', async () => {
  const { cluster, agreed } = loneCluster();
  const mute = { key: 'service/web', untilUnixMs: 5, reason: '' };
  const write = () =>
    cluster.propose({ kind: 'problems', term: cluster.leaderState().term, edits: [{ kind: 'mute', mute }] });
  expect(await write()).toMatchObject({ kind: 'unavailable', code: 'refused' });
  expect(agreed.snapshot()).not.toHaveProperty('problems');
  agreed.raised(3);
  await write();
  const other = loneCluster().agreed;
  other.restore(JSON.parse(JSON.stringify(agreed.snapshot())));
  expect(other.problemState.mutes).toEqual([mute]);
  expect(cluster.saved()).not.toHaveProperty('problems');
});

test.each([
  ['MUSTER_NOTIFY_WEBHOOK_URL', 'hooks.example/T0PSECRET', 'must be an http:// or https:// address'],
  ['MUSTER_NOTIFY_WEBHOOK_URL', 'https://hooks.slack.com/services/T0PSECRET', 'use notify.slackUrl'],
  ['MUSTER_NOTIFY_DISCORD_URL', 'https://discord.com/api/webhooks/1/T0PSECRET/slack', 'must not end in /slack'],
  ['MUSTER_NOTIFY_ALERTMANAGER_URL', 'http://a:9093,T0PSECRET', 'must be an http'],
  ['MUSTER_NOTIFY_WEBHOOK_SECRET', 'T0PSECRET', 'openssl rand'],
  ['MUSTER_NOTIFY_WEBHOK_URL', 'https://a/T0PSECRET', 'MUSTER_NOTIFY_WEBHOOK_URL'],
])('a wrong %s is refused without being repeated', (name, value, advice) => {
  const load = () => loadConfig(coordinatorSchema, { env: { [name]: value } });
  expect(load).toThrow(advice);
  expect(load).not.toThrow('T0PSECRET');
});

test.each([
  ['notify:\n  webhookUrl:http://a/T0PSECRET: x', 'notify'],
  ['notify:\n  webhookUrl:http://a/T0PSECRET', 'notify'],
  ['notify:\n  slackUrl: [T0PSECRET]', 'notify'],
  ['cluster:\n  secret:T0PSECRET', 'a section holds'],
  ['kafka:\n  password T0PSECRET', 'a section holds'],
  ['access:\n  - token:T0PSECRET', 'a section holds'],
  ['access: T0PSECRET', 'a section holds'],
])('a file with %j is refused without showing the secret', (text, advice) => {
  const load = () => loadConfig(coordinatorSchema, { env: { MUSTER_CONFIG: 'a.yaml' }, readFile: () => text });
  expect(load).toThrow(advice);
  expect(load).not.toThrow('T0PSECRET');
});

test('a text that release 1.1.0 stored is redacted in its closing, and a follower has it erased everywhere', async () => {
  const trio = await CoordinatorTrio.start({ ...QUICK, MUSTER_NOTIFY_WEBHOOK_URL: inbox.url + HOOK });
  try {
    const leader = await trio.leader();
    await until('problems are agreed on', () => leader.cluster.hasProblemState);
    const opening = { key: 'service/web', openedAtUnixMs: Date.now() - 1000, severity: 'warning' } as const;
    const texts = { title: 'web fails GET /mail', reason: 'No jane@163.example.', advice: '' };
    await leader.cluster.propose({
      kind: 'problems',
      term: leader.cluster.leaderState().term,
      edits: [
        { kind: 'told', told: { ...opening, receiver: 'webhook', atUnixMs: Date.now() } },
        {
          kind: 'close',
          problem: { ...opening, ...texts, kind: 'failing', nodeIds: [], memberCount: 1, closedAtUnixMs: Date.now() },
        },
      ],
    });
    const { text } = await until('the closing is told', () =>
      inbox.at(HOOK).find((one) => one.text.includes('service/web')),
    );
    expect(text).toContain('No …@….');
    expect(text).not.toContain('jane');
    const followers = trio.others(leader);
    const erase = (body: string): Promise<Response> =>
      fetch(`${followers[0]?.url}/cluster/problems/erase-texts`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body,
      });
    expect((await erase('{}')).status).toBe(400);
    expect(await (await erase('{"key":"service/web"}')).json()).toMatchObject({ erasedCount: 1 });
    await until('all have erased it', () =>
      [leader, ...followers].every(({ cluster }) =>
        cluster.problemState.closed.some(({ reason }) => reason.includes('erased')),
      ),
    );
    expect(JSON.stringify(leader.cluster.problemState)).not.toContain('jane');
  } finally {
    await trio.close();
  }
});
