/** Walks every route that the running services say they have, as nobody and in each role. */
import { Service } from '@muster/test-cluster';
import { eventually, freePort, Inbox, until } from '@muster/testing';
import { GuardedCluster, TOKEN_ROLES, tokenOf } from '../testing/guarded-cluster.js';
import { bearer, type Headers, isRead, type Route, routesThatShow, statusOf } from '../testing/route-answers.js';
import { repositoryFile } from './repository.js';

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly required?: boolean;
  readonly schema: {
    readonly type: string;
    readonly minimum?: number;
    readonly maximum?: number;
    readonly enum?: string[];
    readonly pattern?: string;
    readonly format?: string;
  };
}
interface Operation {
  readonly responses: object;
  readonly security?: object;
  readonly parameters?: readonly Parameter[];
}
interface ApiDocument {
  readonly 'x-muster-routes': readonly Route[];
  readonly paths: Record<string, Record<string, Operation>>;
}

const SERVICES = ['coordinator', 'gateway', 'gateway without coordinators', 'producer', 'consumer'] as const;
const CALLER_ROLES: Readonly<Record<string, readonly string[]>> = {
  reader: ['viewer', 'operator'],
  viewer: ['viewer', 'operator'],
  poster: ['writer', 'operator'],
  'agent-reader': ['agent'],
  'reader-or-agent': ['viewer', 'operator', 'agent'],
  scraper: ['metrics', 'viewer', 'operator'],
  agent: ['agent'],
  operator: ['operator'],
  'operator-or-gateway': ['operator'],
};
const CAN_BE_OPENED = ['reader', 'agent-reader', 'reader-or-agent', 'poster', 'scraper'];
/** All that may stay open when everything is closed. A route that states a wrong rule fails here. */
const PUBLIC =
  /^\/($|(actuator\/)?health|docs|ui|dashboard|log(in|out)|api\/session(\/password|\/methods)?$|cluster\/sealed-tokens$|api\/(fleet\/)?cluster\/(health$|sync\/)|raft\/(join|introduction)|cluster\/via\/:coordinatorId\/health\/live$|(cluster\/discovery\/consul\/)?v1\/status\/(leader|peers)$)/;
/** Open routes whose own answer is a refusal: nobody is signed in, no sign-in was begun, or no signature came. */
const REFUSES_ITSELF = /^\/(api\/session|cluster\/sealed-tokens|login\/oidc\/callback|raft\/.*)$/;

const documentOf = async (url: string): Promise<ApiDocument> =>
  (await (await fetch(`${url}/docs-json`)).json()) as ApiDocument;

/** Values for a parameter, each with whether its schema allows it. */
function samplesOf({ schema }: Parameter): [value: string, isValid: boolean][] {
  const { type, minimum = -1, maximum = Number.MAX_SAFE_INTEGER, pattern, format } = schema;
  if (type === 'boolean') return [['true', true]];
  if (type !== 'integer') {
    const isFree = (schema.enum ?? pattern ?? format) === undefined;
    return [['no such value!', isFree], ...(schema.enum ?? []).map((word): [string, boolean] => [word, true])];
  }
  const edges = maximum > 10_000 ? [minimum - 1, minimum] : [minimum - 1, minimum, maximum, maximum + 1];
  return edges.map((value) => [String(value), value >= minimum && value <= maximum]);
}

/** What a request needs beside the parameter under test. */
const BESIDE: Readonly<Record<string, string>> = {
  key: 'service/any',
  format: 'json',
  time: 'now',
  nonce: 'a-nonce-of-this-test',
};
/** What one parameter needs, as its description says. */
const NEEDED_BY: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  kafka: { group: 'any' },
  steps: { from: new Date(Date.now() - 60_000).toISOString(), to: new Date().toISOString() },
};

const MARKER = 'T0PSECRET';
const SECRETS = new RegExp(`${MARKER}|${tokenOf('')}`);
const secretsFor = ({ url }: Inbox): Record<string, string> => ({
  ...Object.fromEntries(
    ['WEBHOOK', 'SLACK', 'TEAMS', 'DISCORD', 'GOOGLE_CHAT', 'ALERTMANAGER', 'ALIVE'].map((name) => [
      `MUSTER_NOTIFY_${name}_URL`,
      `${url}/${MARKER}`,
    ]),
  ),
  MUSTER_NOTIFY_WEBHOOK_SECRET: `whsec_${MARKER.repeat(4)}`,
  HTTPS_PROXY: url.replace('//', `//me:${MARKER}@`),
});

describe.each([
  ['open', { MUSTER_ACCESS_OPEN_READS: 'true', MUSTER_ACCESS_OPEN_POSTS: 'true', MUSTER_ACCESS_OPEN_METRICS: 'true' }],
  ['closed', {}],
])('with reads, posts and metrics %s', (mode, settings) => {
  const cluster = new GuardedCluster();
  const { urls } = cluster;
  let inbox: Inbox;
  beforeAll(async () => {
    inbox = await Inbox.open();
    // As error pages do, it quotes what it was sent.
    inbox.answer = (response, { path }) => response.writeHead(500).end(path);
    await cluster.start({ ...settings, ...secretsFor(inbox) }, [`agent,service:billing ${tokenOf('billing')}`]);
  }, 180_000);
  afterAll(() => Promise.all([cluster.stop(), inbox.close()]), 60_000);

  test.each(SERVICES)(
    'every route of the %s admits those whom it names, and nobody else',
    async (service) => {
      const url = urls[service];
      const callers: [role: string, headers: Headers][] = [
        ['nobody', {}],
        ['nobody', bearer('stranger')],
      ];
      for (const role of TOKEN_ROLES) callers.push([role, bearer(role)]);
      if (service.startsWith('gateway'))
        for (const role of ['viewer', 'operator']) callers.push([role, await cluster.signIn(url, role)]);
      const routes = (await documentOf(url))['x-muster-routes'];
      const wrong: string[] = [];
      for (const route of routes) {
        const roles = mode === 'open' && CAN_BE_OPENED.includes(route.allow) ? undefined : CALLER_ROLES[route.allow];
        if (mode === 'closed' && roles === undefined && !PUBLIC.test(route.path)) wrong.push(`${route.path} is open`);
        if (roles === undefined && REFUSES_ITSELF.test(route.path) && route.allow !== 'reader') continue;
        for (const [role, headers] of callers) {
          const status = await statusOf(url, route, headers);
          const isRefused = status === 401 || status === 403;
          // Metrics answer before anybody can sign in, so they take only tokens.
          const isKnown = route.allow !== 'scraper' || 'authorization' in headers;
          const isAllowed = roles === undefined || (roles.includes(role) && isKnown);
          if (isRefused === isAllowed || status === 500 || (isRefused && role === 'nobody' && status !== 401))
            wrong.push(`${route.method} ${route.path} (${route.allow}) gives ${role} ${status}`);
        }
      }
      expect(wrong).toEqual([]);
      expect(routes.filter(({ allow }) => allow !== 'anyone').length).toBeGreaterThan(2);
    },
    120_000,
  );

  if (mode === 'open') {
    test.each(SERVICES)(
      'every route of the %s refuses a body above its limit, and no other path reads one',
      async (service) => {
        const routes = (await documentOf(urls[service]))['x-muster-routes'].filter((route) => !isRead(route));
        for (const route of routes) {
          const headers = bearer(route.allow === 'agent' ? 'agent' : 'operator');
          // These read a little beyond the limit before they answer.
          const body = /^\/raft\/(join|restore)$/.test(route.path)
            ? ' '.repeat(route.bodyBytesMax + 1)
            : route.bodyBytesMax + 1;
          expect([route.path, await statusOf(urls[service], route, headers, body)]).toEqual([route.path, 413]);
        }
        const open = routes.filter(({ allow }) => allow === 'anyone' || allow === 'signed');
        expect(open.filter(({ bodyBytesMax }) => bodyBytesMax > 16_384)).toEqual([]);
        const nowhere = { method: 'POST', path: '/nowhere', allow: 'anyone', bodyBytesMax: 0 };
        expect(await statusOf(urls[service], nowhere, {}, 1_000_000)).toBe(404);
      },
    );

    test.each(['coordinator', 'gateway', 'consumer'] as const)(
      'the %s takes and refuses the parameters that its document says',
      async (service) => {
        const wrong: string[] = [];
        for (const [pattern, { get }] of Object.entries((await documentOf(urls[service])).paths)) {
          const parameters = get?.parameters?.filter((one) => one.in === 'query') ?? [];
          const beside = Object.entries(BESIDE).filter(([name]) => parameters.some((one) => one.name === name));
          for (const parameter of parameters)
            for (const [value, isValid] of samplesOf(parameter)) {
              const subject = NEEDED_BY[parameter.name];
              const query = new URLSearchParams({ ...Object.fromEntries(beside), ...subject, [parameter.name]: value });
              const path = `${pattern.replaceAll(/\{.*?\}/g, 'any')}?${query.toString()}`;
              const status = await statusOf(
                urls[service],
                { method: 'GET', path, allow: '', bodyBytesMax: 0 },
                bearer('operator'),
              );
              if ((status === 400) === isValid || !(status in (get?.responses ?? {}))) wrong.push(`${path}: ${status}`);
            }
        }
        expect(wrong).toEqual([]);
      },
      60_000,
    );

    test('the walk covers every route that the gateway proxies', async () => {
      const walked = (await documentOf(urls.gateway))['x-muster-routes'].map(({ method, path }) => `${method} ${path}`);
      const { routes } = (await (await fetch(`${urls.gateway}/cluster/routes`)).json()) as {
        routes: { prefix: string; methods: string[] }[];
      };
      const proxied = routes.flatMap(({ prefix, methods }) => methods.map((method) => `${method} ${prefix}`));
      expect(proxied).toContain('POST /api/logs');
      expect(walked).toEqual(expect.arrayContaining(proxied));
    });
    return;
  }

  test.each(SERVICES)(
    'the document of the %s names a credential and both refusals wherever nobody is refused',
    async (service) => {
      const undocumented: string[] = [];
      for (const [pattern, operations] of Object.entries((await documentOf(urls[service])).paths))
        for (const [method, { responses, security }] of Object.entries(operations)) {
          const path = pattern.replaceAll(/\{.*?\}/g, 'x');
          const status = await statusOf(
            urls[service],
            { method: method.toUpperCase(), path, allow: '', bodyBytesMax: 0 },
            {},
          );
          const isGuarded = status === 401 && !PUBLIC.test(path);
          if (!(status in responses) || (isGuarded && (security === undefined || !(403 in responses))))
            undocumented.push(`${method} ${pattern}: ${status}`);
        }
      expect(undocumented).toEqual([]);
    },
  );

  test('those who are allowed post and read records and history through the gateway, and with `muster`', async () => {
    const headers = { ...bearer('writer'), 'content-type': 'application/json' };
    const body = JSON.stringify({ service: 'shop', message: 'a closed record' });
    expect((await fetch(`${urls.gateway}/api/logs`, { method: 'POST', headers, body })).status).toBe(202);
    const session = await cluster.signIn(urls.gateway, 'viewer');
    const read = async (path: string): Promise<string> =>
      (await fetch(urls.gateway + path, { headers: session })).text();
    await until('the record is stored', async () => (await read('/api/logs')).includes('a closed record'));
    await until('the history is known', async () => (await read('/cluster/history/services')).includes('producer'));
    for (const url of [urls.gateway, urls.coordinator])
      expect(await cluster.muster(tokenOf('viewer'), 'logs', '--url', url)).toContain('a closed record');
    await expect(cluster.muster('', 'logs')).rejects.toThrow(/signed in|token/);
  }, 120_000);

  test('doctor reads closed metrics with passes, and says so when they are refused', async () => {
    const doctor = (token: string): Promise<string> =>
      cluster.muster(token, 'doctor').catch((error: { stdout: string }) => error.stdout);
    const said = await doctor(tokenOf('viewer'));
    expect(said).toMatch(/✓ disk/);
    expect(said).not.toContain('/metrics');
    const [key = ''] = /muster_[\w-]{43}/.exec(await cluster.muster('', 'user', 'add', 'robot', '--api-key')) ?? [];
    await eventually(
      'the refusal',
      () => doctor(key),
      (text) => text.includes('GET /metrics is refused'),
      45_000,
    );
  }, 60_000);

  test('a service joins through a gateway with only the role agent, which reads no recording', async () => {
    const program = "require('node:http').createServer().listen(0, '127.0.0.1')";
    const member = Service.start(
      'billing',
      ['--require', repositoryFile('libs/sdk/agent/dist/register.js'), '-e', program],
      {
        MUSTER_URL: urls.gateway,
        MUSTER_TOKEN: tokenOf('billing'),
        MUSTER_SERVICE: 'billing',
        MUSTER_NODE_ID: 'billing-9',
      },
    );
    try {
      const url = `${urls.coordinator}/cluster/members/billing-9`;
      await until('it is a member', async () => (await fetch(url, { headers: bearer('viewer') })).ok, 45_000);
    } finally {
      await member.stop();
    }
    for (const [url, status] of [
      [urls.gateway, 401],
      [urls.coordinator, 403],
    ] as const)
      expect((await fetch(`${url}/cluster/recording`, { headers: bearer('billing') })).status).toBe(status);
  }, 60_000);

  test("a service's token signs off no member of another service at a gateway without coordinators", async () => {
    const send = async (role: string, beat: object): Promise<number> => {
      const headers = { ...bearer(role), 'content-type': 'application/json' };
      const init = { method: 'POST', headers, body: JSON.stringify({ nodeId: 'shop-1', ...beat }) };
      return (await fetch(`${urls['gateway without coordinators']}/cluster/beats`, init)).status;
    };
    expect(await send('agent', { service: 'shop' })).toBe(200);
    const member = `${urls['gateway without coordinators']}/cluster/members/shop-1`;
    await until('it is a member', async () => (await fetch(member, { headers: bearer('viewer') })).ok);
    expect(await send('billing', { service: 'billing', state: 'left' })).toBe(403);
    expect(await send('billing', { service: 'billing', nodeId: 'billing-1' })).toBe(200);
  });

  test("a service's token reports no crash of another service", async () => {
    const headers = { ...bearer('billing'), 'content-type': 'application/json' };
    for (const who of [
      { nodeId: 'new-1', service: 'shop' },
      { nodeId: 'coordinator-1', service: 'billing' },
    ]) {
      const body = JSON.stringify({ ...who, incarnation: 1, isAtStart: true, cause: 'exit' });
      expect((await fetch(`${urls.coordinator}/cluster/exits`, { method: 'POST', headers, body })).status).toBe(403);
    }
  });

  test("a service's token reports no run of another service", async () => {
    const headers = { ...bearer('billing'), 'content-type': 'application/json' };
    const run = { job: 'tax', ageMs: 1, evidence: 'declared' };
    const body = JSON.stringify({ nodeId: 'new-1', service: 'shop', incarnation: 1, run, state: 'running' });
    expect((await fetch(`${urls.coordinator}/cluster/runs`, { method: 'POST', headers, body })).status).toBe(403);
  });

  test("a service's token acts for no member of another service through Consul's API", async () => {
    const put = async (role: string, path: string, body: object = {}): Promise<number> => {
      const headers = { 'x-consul-token': tokenOf(role), 'content-type': 'application/json' };
      return (await fetch(`${urls.gateway}/v1/agent/${path}`, { method: 'PUT', headers, body: JSON.stringify(body) }))
        .status;
    };
    const cart = { ID: 'cart', Name: 'shop', Port: 9, Check: { CheckID: 'cart-ttl', TTL: '10m', Status: 'passing' } };
    expect(await put('agent', 'service/register', cart)).toBe(200);
    const requests: [path: string, body?: object][] = [
      ['service/register', { ...cart, ID: 'another' }],
      ['service/register', cart],
      ['service/register', { ...cart, Name: 'billing' }],
      ['check/register', { ServiceID: 'cart', Name: 'more', TTL: '10m' }],
      ['check/pass/cart-ttl'],
      ['check/warn/cart-ttl'],
      ['check/fail/cart-ttl'],
      ['check/update/cart-ttl', { Status: 'critical' }],
      ['check/deregister/cart-ttl'],
      ['service/maintenance/cart?enable=true'],
      ['service/deregister/cart'],
    ];
    for (const [path, body] of requests)
      expect([path, body, await put('billing', path, body)]).toEqual([path, body, 403]);
    expect(await put('agent', 'check/pass/cart-ttl')).toBe(200);
    expect(await put('agent', 'service/deregister/cart')).toBe(200);
    expect(
      await put('billing', 'service/register', { ID: 'till', Name: 'billing', Port: 9, Check: { TTL: '10m' } }),
    ).toBe(200);
    expect(await put('billing', 'service/deregister/till')).toBe(200);
  }, 60_000);

  test('a tail ends when its reader signs out', async () => {
    const headers = await cluster.signIn(urls.gateway, 'viewer');
    const tail = await fetch(`${urls.gateway}/api/logs/tail`, { headers, signal: AbortSignal.timeout(20_000) });
    expect(tail.status).toBe(200);
    expect((await fetch(`${urls.gateway}/logout`, { method: 'POST', headers })).status).toBe(204);
    await expect(tail.text()).rejects.toThrow('terminated');
  }, 30_000);

  test('an order by token is not mistaken for one of the person it names, and leaves a line at each service', async () => {
    await cluster.muster(tokenOf('operator'), 'cordon', 'producer-1', '--reason', 'new kernel', '--url', urls.gateway);
    const events = await cluster.muster(tokenOf('viewer'), 'events', '--json');
    expect(events).toContain('cordoned by ada (unverified): new kernel');
    const line = { member: 'producer-1', caller: 'token:operator', reason: 'new kernel', outcome: 'done' };
    for (const name of ['gateway-1', 'coordinator-1']) {
      const lines = (): object[] =>
        cluster
          .log(name)
          .filter(({ member }) => member === 'producer-1')
          .filter((one) => 'order' in one);
      await until('the order is logged', () => lines().length > 0);
      expect(lines()).toMatchObject([line]);
    }
    await expect(cluster.muster(tokenOf('viewer'), 'raft', 'transfer')).rejects.toThrow('operator');
    expect(cluster.log('coordinator-1')).toContainEqual(
      expect.objectContaining({
        order: 'POST /raft/transfer',
        caller: 'token:viewer',
        outcome: 'refused',
        code: 'FORBIDDEN',
      }),
    );
  }, 60_000);

  test('no answer, command or log line shows a secret, except the snapshot to an operator', async () => {
    const check = { url: `${inbox.url.replace('//', `//me:${MARKER}@`)}/?key=${MARKER}`, headers: { 'x-key': MARKER } };
    const registered = await fetch(`${urls.coordinator}/cluster/registrations/register`, {
      method: 'POST',
      headers: { ...bearer('agent'), 'content-type': 'application/json' },
      body: JSON.stringify({ nodeId: 'web-1', service: 'web', checks: [check] }),
    });
    expect(registered.status).toBe(200);
    await until('its check has run', () => inbox.at(`/?key=${MARKER}`)[0]);
    const shown: string[] = [];
    for (const service of SERVICES)
      for (const route of await routesThatShow(urls[service], SECRETS)) shown.push(`${service} ${route}`);
    expect(shown).toEqual(['coordinator /raft/snapshot operator']);
    // On a busy machine a member may be DEGRADED. The commands then print their whole answer, and exit with 4.
    const answerOfUnhealthy = (error: Error & { code?: number; stdout: string }): string => {
      if (error.code !== 4) throw error;
      return error.stdout;
    };
    for (const command of ['status', 'problems', 'events']) {
      const answer = await cluster.muster(tokenOf('viewer'), command, '--json').catch(answerOfUnhealthy);
      expect(answer).toMatch(/\S/);
      expect(answer).not.toMatch(SECRETS);
    }
    const backUp = (role: string) => cluster.muster(tokenOf(role), 'backup', `${role}.gz`).catch(String);
    const [refused, listing] = [await backUp('viewer'), await backUp('operator')];
    expect([refused, listing]).toEqual([expect.stringContaining('operator'), expect.stringContaining('Saved')]);
    expect(refused + listing).not.toMatch(SECRETS);
    for (const name of ['gateway-1', 'coordinator-1', 'producer-1', 'consumer-1'])
      expect(JSON.stringify(cluster.log(name))).not.toMatch(SECRETS);
  }, 180_000);

  test('the error of a program that crashes at start is shown to those who may read logs, and to nobody else', async () => {
    const run = ['run', '--service', 'doomed', '--port', String(await freePort()), '--coordinator', urls.coordinator];
    const program = ['sh', '-c', `echo "no ledger, password=${MARKER}" > /dev/stderr; exit 3`];
    await expect(cluster.muster(tokenOf('agent'), ...run, '--', ...program)).rejects.toThrow(/\nno ledger/);
    const problems = async () =>
      (await fetch(`${urls.gateway}/cluster/problems`, { headers: bearer('viewer') })).text();
    await eventually('its problem', problems, (text) => text.includes('code 3, after writing: no ledger, password=…'));
    for (const url of [urls.gateway, urls.coordinator])
      expect(await routesThatShow(url, /no ledger/)).toEqual([
        '/cluster/problems viewer',
        '/cluster/problems operator',
      ]);
  }, 180_000);
});
