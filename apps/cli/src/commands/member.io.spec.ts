/** The commands about one member, as they are typed: orders, and why it is what it is. */
import { type ReceivedRequest, Visit } from '../../testing/visit.js';
import { EXIT } from '../exit-codes.js';

const visit = new Visit();
const muster = (...args: string[]) => visit.muster(args);

/** A coordinator that answers the same to everything, and remembers what it was asked. */
async function coordinator(answer: object, code = 200): Promise<{ url: string; asked: ReceivedRequest[] }> {
  const asked: ReceivedRequest[] = [];
  const url = await visit.serve((it) => {
    asked.push(it);
    return [code, answer];
  });
  return { url, asked };
}
const result = (changed: boolean, ...marks: string[]): object => ({
  changed,
  index: 9,
  term: 1,
  member: { nodeId: 'a', status: 'HEALTHY', reason: 'well', marks },
});
const refusal = (statusCode: number, code: string): object => ({ statusCode, code, message: `${code} it is` });

test.each([
  [
    'drain',
    /^a is draining: it finishes its current work and gets no new work while another member can take it\. `muster uncordon a --url \S+` undoes that\./,
  ],
  ['cordon', /^a gets no new work while another member can take it, even after a restart\./],
  ['uncordon', /^a is uncordoned: it gets work again/],
])('%s orders that of the coordinator, with reason and name, and says what it means', async (order, says) => {
  const { url, asked } = await coordinator(result(true));
  expect(await muster(order, 'a', '--reason', 'new kernel', '--url', url)).toMatchObject({
    code: EXIT.ok,
    out: expect.stringMatching(says),
    err: '',
  });
  expect(asked).toEqual([
    { method: 'POST', path: `/cluster/members/a/${order}`, body: { reason: 'new kernel', by: 'ada' } },
  ]);
});

test.each([
  ['drain', /was already draining/],
  ['cordon', /was already cordoned/],
  ['uncordon', /was neither cordoned nor draining/],
  ['evict', /was already gone/],
])('%s of a member that is like that already is done, and says so', async (order, says) => {
  const { url } = await coordinator(result(false));
  expect(await muster(order, 'a', '--yes', '--url', url)).toMatchObject({
    code: EXIT.ok,
    out: expect.stringMatching(says),
  });
});

test('evict asks first, does nothing without a yes, and goes ahead with one', async () => {
  const { url, asked } = await coordinator(result(true));
  const questions: string[] = [];
  const answering = (answer: string) => (question: string) => {
    questions.push(question);
    return Promise.resolve(answer);
  };
  for (const no of ['', 'n', 'yesterday'])
    expect(await visit.muster(['evict', 'a', '--url', url], answering(no))).toMatchObject({
      code: EXIT.failed,
      err: 'muster: a was not changed\n',
    });
  expect(await muster('evict', 'a', '--url', url)).toMatchObject({
    code: EXIT.usage,
    err: expect.stringContaining('confirm with --yes'),
  });
  expect(asked).toEqual([]);
  expect(questions[0]).toMatch(/^Evict a\? It is DOWN at once/);
  for (const yes of ['y', 'Yes '])
    expect((await visit.muster(['evict', 'a', '--url', url], answering(yes))).code).toBe(EXIT.ok);
  expect(
    (await visit.muster(['evict', 'a', '--yes', '--url', url], () => Promise.reject(new Error('not to be asked')))).out,
  ).toMatch(/^a is evicted: it is DOWN/);
  expect(asked.map(({ path }) => path)).toEqual(Array(3).fill('/cluster/members/a/evict'));
});

test('--json prints the answer of the coordinator', async () => {
  const { url } = await coordinator(result(true, 'draining'));
  expect(JSON.parse((await muster('drain', 'a', '--json', '--url', url)).out)).toEqual(result(true, 'draining'));
});

test.each([
  [409, 'CONFLICT', EXIT.failed],
  [400, 'ORDER_INVALID', EXIT.failed],
  [503, 'NO_QUORUM', EXIT.failed],
  [404, 'NOT_FOUND', EXIT.noCluster],
])('an answer %d %s ends with %d and its words', async (status, code, exit) => {
  const { url } = await coordinator(refusal(status, code), status);
  for (const command of ['drain', 'why'])
    expect(await muster(command, 'a', '--url', url)).toMatchObject({
      code: exit,
      err: expect.stringContaining(`${code} it is`),
    });
});

test.each([
  ['where it was asked', (url: string) => ['--url', url], (url: string) => `muster members --url ${url}`],
  [
    'in a form that a shell takes',
    (url: string) => ['--url', `${url}/a&b`],
    (url: string) => `muster members --url '${url}/a&b'`,
  ],
])(
  'a name that no member has is a mistake of usage, and the command that lists members is given %s',
  async (_, flags, command) => {
    const { url } = await coordinator(refusal(404, 'MEMBER_UNKNOWN'), 404);
    for (const asked of ['drain', 'why'])
      expect(await muster(asked, 'nobody', ...flags(url))).toMatchObject({
        code: EXIT.usage,
        err: `muster: no member is named "nobody"; \`${command(url)}\` lists the known ones\n`,
      });
  },
);

test('of those who could do it and cannot now each has a line, and a gateway, which never could, has none', async () => {
  const gateway = await coordinator(refusal(404, 'NOT_FOUND'), 404);
  const alone = await coordinator(refusal(503, 'NO_QUORUM'), 503);
  for (const command of ['drain', 'why']) {
    const { code, err } = await muster(command, 'a', '--url', gateway.url, 'http://127.0.0.1:9', alone.url);
    expect({ code, lines: err.trimEnd().split('\n') }).toEqual({
      code: EXIT.failed,
      lines: [
        'muster: no coordinator or gateway could do that right now.',
        `  ${alone.url}: answered 503 (NO_QUORUM it is)`,
        expect.stringMatching(/^ {2}http:\/\/127\.0\.0\.1:9: connect ECONNREFUSED/),
      ],
    });
  }
});

test('a gateway that does not pass orders on, and a coordinator that is ending, are no reason to give up', async () => {
  const gateway = await coordinator(refusal(404, 'NOT_FOUND'), 404);
  const ending = await coordinator(refusal(503, 'COORDINATOR_ENDING'), 503);
  const good = await coordinator(result(true));
  expect((await muster('drain', 'a', '--url', good.url, ending.url, gateway.url, 'http://127.0.0.1:9')).code).toBe(
    EXIT.ok,
  );
  expect((await muster('drain', 'a', '--url', 'http://127.0.0.1:9')).code).toBe(EXIT.noCluster);
});

test('the coordinators that a gateway knows are asked, and how to name one is said when none answers', async () => {
  const good = await coordinator(result(true));
  const member = (nodeId: string, service: string, status: string, httpUrl: string | null): object => ({
    nodeId,
    service,
    status,
    httpUrl,
  });
  /** A gateway that knows these members. */
  const knowing = (...members: object[]): Promise<string> => {
    const status = {
      totalNodes: 2,
      healthyNodes: 2,
      hasQuorum: true,
      membership: Object.fromEntries(members.entries()),
    };
    return visit.serve(({ path }) => (path === '/cluster/status' ? [200, status] : [404, refusal(404, 'NOT_FOUND')]));
  };
  const gone = member('c0', 'coordinator', 'DOWN', good.url);
  const gateway = await knowing(
    gone,
    member('c1', 'coordinator', 'HEALTHY', 'http://127.0.0.1:9'),
    member('c2', 'coordinator', 'SUSPECT', good.url),
  );
  expect(await muster('drain', 'a', '--url', gateway)).toMatchObject({ code: EXIT.ok, err: '' });
  expect(good.asked).toHaveLength(1);
  const ending = await coordinator(refusal(503, 'COORDINATOR_ENDING'), 503);
  expect(
    (await muster('drain', 'a', '--url', await knowing(member('c4', 'coordinator', 'HEALTHY', ending.url)), ending.url))
      .code,
  ).toBe(EXIT.failed);
  expect(ending.asked).toHaveLength(1);
  const alone = await knowing(
    gone,
    member('p', 'producer', 'HEALTHY', good.url),
    member('c3', 'coordinator', 'HEALTHY', null),
  );
  for (const command of ['drain', 'why'])
    expect(await muster(command, 'a', '--url', alone)).toMatchObject({
      code: EXIT.noCluster,
      err: expect.stringMatching(
        /only a coordinator can do that, and none answers\.[^]*NOT_FOUND it is[^]*Name one: --url/,
      ),
    });
  expect(good.asked).toHaveLength(1);
});

test('coordinators, which are named last, are asked first', async () => {
  const gateway = await coordinator(result(true));
  const good = await coordinator(result(true));
  await muster('drain', 'a', '--url', gateway.url, good.url);
  await muster('why', 'a', '--url', gateway.url, good.url);
  expect(gateway.asked).toEqual([]);
  expect(good.asked.map(({ path }) => path)).toEqual([
    '/cluster/members/a/drain',
    '/cluster/members/a/why?consistency=leader',
  ]);
});

/** What a coordinator answers to `why` of a member that is well. */
const explanation = {
  nodeId: 'a/b',
  status: 'HEALTHY',
  reason: 'well',
  changedAtUnixMs: 0,
  index: 1,
  term: 1,
  marks: [],
  now: null,
  withheld: '',
  doubt: '',
  canary: null,
  damping: { penalty: 0, suppressAt: 1.5, reuseBelow: 0.75, untilUnixMs: null },
  brake: '',
  lastVerdict: null,
};

test('why explains on a terminal, and gives the answer as it is with --json', async () => {
  const { url, asked } = await coordinator(explanation);
  expect(await muster('why', 'a/b', '--url', url)).toMatchObject({
    code: EXIT.ok,
    out: expect.stringMatching(/^a\/b {2}HEALTHY[^]*Its heartbeats arrive on time/),
  });
  expect(JSON.parse((await muster('why', 'a/b', '--json', '--url', url)).out)).toEqual(explanation);
  expect(asked[0]).toMatchObject({ method: 'GET', path: '/cluster/members/a%2Fb/why?consistency=leader' });
});

const lease = (name: string, nodeId: string, state = 'held'): object => ({
  name,
  holder: { nodeId, state, token: 77, ageMs: 9000 },
});
const whyBeside = async (leases: readonly [code: number, body: object | string]) =>
  muster(
    'why',
    'a/b',
    '--url',
    await visit.serve(({ path }) => (path === '/cluster/leases' ? leases : [200, explanation])),
  );

test('why lists the leases that the member holds, and no others', async () => {
  const leases = [lease('night\nly', 'a/b'), lease('other', 'c'), lease('kept', 'a/b', 'released'), { holder: null }];
  expect((await whyBeside([200, { leases }])).out).toMatch(/\n {2}leases +night\\x0aly: held for 9\S* s, token 77\n$/);
  const many = Array.from({ length: 7 }, (_, at) => lease(`job-${at}`, 'a/b'));
  expect((await whyBeside([200, { leases: many }])).out).toMatch(/job-4: .*\n +and 2 more: `muster leases --url/);
});

test.each([
  [404, refusal(404, 'NOT_FOUND')],
  [502, 'Bad Gateway'],
])('why explains without leases where their list gets %i', async (code, body) => {
  expect(await whyBeside([code, body])).toMatchObject({
    code: EXIT.ok,
    out: expect.stringMatching(/^a\/b {2}HEALTHY(?![^]*leases)/),
    err: '',
  });
});

test('why takes the evidence of a coordinator that is cut off where the leader has none to give', async () => {
  const url = await visit.serve(({ path }) =>
    path.includes('consistency') ? [503, refusal(503, 'NO_QUORUM')] : [200, explanation],
  );
  expect(await muster('why', 'a/b', '--url', url)).toMatchObject({
    code: EXIT.ok,
    out: expect.stringMatching(/^a\/b {2}HEALTHY/),
  });
});

test('what answers, and is no coordinator, is said', async () => {
  const { url } = await coordinator({ hello: 'world' });
  for (const command of ['why', 'drain'])
    expect(await muster(command, 'a', '--url', url)).toMatchObject({
      code: EXIT.failed,
      err: expect.stringContaining('is not from a coordinator'),
    });
});
