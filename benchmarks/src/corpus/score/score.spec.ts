import type { Cause, Truth } from './cause.js';
import { type Detail, heldBy, LOCK, tableNamed } from './enough.js';
import type { Window } from './harm.js';
import type { Message } from './messages.js';
import { isEnough, scoreOf as scoreOfRun } from './score.js';

const KEYS = { database: ['dependency/db:1'], statistics: ['dependency/stats:1'], web: ['service/web'] };
const TRUTH = { calmUntilUnixMs: 50_000, beganUnixMs: 100_000, repairedUnixMs: 200_000, keys: KEYS };
const CAUSE = { parties: ['database'], says: /login/ };

const WELL: Window = { requests: 400, failed: 0, slow: 0, p50Ms: 10, p90Ms: 20, jobsPerSecond: 1, crashes: 0 };

const scoreOf = (
  cause: (Omit<Cause, 'enough'> & Partial<Cause>) | null,
  truth: Truth,
  messages: Message[],
  during: Partial<Window> = {},
) => scoreOfRun(cause && { enough: [], ...cause }, { truth, before: WELL, during: { ...WELL, ...during } }, messages);

const problem = (key: string, kind: string, title = 'refuses the login') => ({
  key,
  cause: { kind },
  title,
  reason: '',
  severity: 'warning',
  change: 'opened',
  openedAtUnixMs: 1,
});
const [DATABASE, WEB] = [problem('dependency/db:1', 'dependency'), problem('service/web', 'service')];
const closed = (one: object) => ({ ...one, change: 'closed' });
const critical = (one: object) => ({ ...one, severity: 'critical' });
const at = (seconds: number, ...problems: object[]) => ({ atUnixMs: seconds * 1000, text: '', problems }) as Message;
const score = (...messages: Message[]) => scoreOf(CAUSE, TRUTH, messages);

test.each([
  ['right', 'names the party and the fault', [at(110, DATABASE)]],
  ['right', 'names them beside another problem', [at(110, WEB, DATABASE)]],
  ['symptom only', 'has the fault only in its advice', [at(110, { ...DATABASE, title: 'fails', advice: 'login' })]],
  ['symptom only', 'admits that the cause is not known', [at(110, problem('service/web', 'unknown'))]],
  ['symptom only', 'says that a group is stuck', [at(110, problem('group/web', 'group'))]],
  ['wrong', 'blames another party, whatever follows', [at(110, WEB), at(120, DATABASE)]],
  ['silent', 'comes after the repair', [at(210, DATABASE)]],
  ['silent', 'only closes an earlier problem', [at(60, DATABASE), at(110, closed(DATABASE))]],
])('the verdict is "%s" if the first message %s', (verdict, _, messages) => {
  expect(score(...messages).verdict).toBe(verdict);
});

test.each([
  ['in time', [at(240, closed(DATABASE))]],
  ['in time', [at(120, WEB), at(130, closed(WEB)), at(240, closed(DATABASE))]],
  ['early', [at(150, closed(DATABASE)), at(160, DATABASE), at(240, closed(DATABASE))]],
  ['early', [at(210, closed({ ...DATABASE, closedAtUnixMs: 180_000 }))]],
  ['never', [at(120, WEB), at(240, closed(DATABASE))]],
])('problems close %s (%#)', (how, later) => {
  expect(score(at(110, DATABASE), ...later).closed).toBe(how);
});

test.each<[string, Detail, boolean]>([
  ['SELECT orders hangs', tableNamed('shop.orders'), true],
  ['relation "shop.orders" does not exist', tableNamed('orders'), true],
  ['orders fails DELETE /orders', tableNamed('orders'), false],
  ['SELECT orders_archive hangs', tableNamed('orders'), false],
  ['The event loop is blocked', LOCK, false],
  ['It may be locked', LOCK, true],
  ['What to do: Look for a lock', LOCK, false],
  ['POST /cart has for 2.5 s held 10 connections', heldBy('/cart'), true],
  ['POST /cart waits. Find out who holds them', heldBy('/cart'), false],
])('"%s" is judged by its words', (text, detail, expected) => {
  expect(isEnough(scoreOf({ ...CAUSE, enough: [detail] }, TRUTH, [{ ...at(110, DATABASE), text }]))).toBe(expected);
});

test('only a first message with the right cause and all details is enough', () => {
  const cause = { ...CAUSE, enough: ['GET /a', 'EPIPE'] };
  const full = (one: object) => ({ ...at(120, one), text: 'GET /a: EPIPE' });
  const late = scoreOf(cause, TRUTH, [{ ...at(110, DATABASE), text: 'GET /a' }, full(DATABASE)]);
  expect(late.lacks).toEqual(['EPIPE']);
  const others = [[], [full(WEB)], [full(DATABASE)]].map((messages) => scoreOf(cause, TRUTH, messages));
  expect([late, ...others].map(isEnough)).toEqual([false, false, false, true]);
});

test('a stuck group of the guilty program is right only if it names the fault', () => {
  const truth = { ...TRUTH, keys: { web: ['group/web'] } };
  const verdictOf = (more: object) =>
    scoreOf({ parties: ['web'], ...more }, truth, [at(110, problem('group/web', 'group'))]).verdict;
  expect([verdictOf({}), verdictOf({ says: /login/ })]).toEqual(['symptom only', 'right']);
});

test('programs that share a service are told apart by their members', () => {
  const truth = { ...TRUTH, keys: { server: [WEB.key], worker: [WEB.key] } };
  const verdictOf = (nodeId: string) =>
    scoreOf({ parties: ['worker'] }, truth, [at(110, { ...WEB, nodeIds: [nodeId] })]).verdict;
  expect(['worker-1', 'server-2'].map(verdictOf)).toEqual(['right', 'wrong']);
});

test('a slowdown must name the right member and place, or admit a place that nobody can see', () => {
  const verdictOf = (cause: object, one: object) =>
    scoreOf({ parties: ['web'], ...cause }, { ...TRUTH, nodeId: 'web-1' }, [at(110, { ...WEB, ...one })]).verdict;
  expect(verdictOf({ says: /pool/ }, { fault: 'slow-cpu' })).toBe('wrong');
  expect(verdictOf({ isUnknown: true }, { cause: { kind: 'unknown' } })).toBe('right');
  expect(verdictOf({ isOfOneMember: true }, { nodeIds: ['web-1'] })).toBe('right');
  expect(verdictOf({ isOfOneMember: true }, { nodeIds: ['web-1', 'web-2'] })).toBe('wrong');
});

test('a problem counts once, and one from before anything was wrong is a false alarm', () => {
  const messages = [at(10, WEB), at(40, closed(WEB)), at(107, DATABASE), at(120, { ...DATABASE, change: 'worsened' })];
  expect(score(...messages)).toMatchObject({ falseAlarms: 1, problems: 1, seconds: 7 });
  expect(scoreOf(null, TRUTH, messages)).toMatchObject({ verdict: 'false alarm', falseAlarms: 2 });
  expect(scoreOf(null, TRUTH, []).verdict).toBe('no alarm');
});

test('the server that always fails may be reported, but not blamed for requests', () => {
  const statistics = problem('dependency/stats:1', 'dependency');
  expect(score(at(10, statistics), at(110, DATABASE))).toMatchObject({ verdict: 'right', falseAlarms: 0 });
  expect(score(at(110, { ...statistics, affected: [{ effect: 'its requests fail' }] })).verdict).toBe('wrong');
});

describe('the severity', () => {
  const route = (failed: number, requests: number) => ({ 'POST /checkout': { requests, failed, slow: 0, p90Ms: 20 } });
  const severityOf = (during: Partial<Window>, ...messages: Message[]) =>
    scoreOf(CAUSE, TRUTH, messages, during).severity;

  test.each<[string | null, string, Partial<Window>]>([
    ['critical', 'a tenth of the requests fail or are uselessly slow', { failed: 20, slow: 20 }],
    ['critical', 'most of a small route fails', { failed: 12, routes: route(12, 20) }],
    ['critical', 'jobs are left undone', { jobsPerSecond: 0.2 }],
    ['critical', 'an older run has a uselessly slow tail', { slow: undefined, p90Ms: 4000 }],
    ['warning', 'a third of a small route fails', { failed: 20, routes: route(20, 60) }],
    ['warning', 'a handful of requests fail', { requests: 8, failed: 8, routes: route(8, 8) }],
    ['warning', 'requests are slower, and still of use', { p50Ms: 900, p90Ms: 1500 }],
    ['warning', 'a member crashes, and no customer notices', { crashes: 1 }],
    [null, 'requests succeed, and jobs cannot be counted', { jobsPerSecond: null }],
  ])('that is due is %s if %s', (expected, _, during) => {
    expect(severityOf(during)?.expected).toBe(expected);
  });

  test.each<[string, Partial<Window>, Message[]]>([
    ['right', { failed: 200 }, [at(110, DATABASE), at(130, critical(DATABASE))]],
    ['right', { failed: 5 }, [at(110, DATABASE)]],
    ['too low', { failed: 200 }, [at(110, DATABASE), at(210, critical(DATABASE))]],
    ['too low', { failed: 5 }, []],
    ['too high', { failed: 5 }, [at(110, DATABASE), at(210, critical(WEB))]],
    ['page without harm', {}, [at(110, critical(DATABASE))]],
    ['page without harm', { failed: 200 }, [at(10, critical(WEB)), at(110, critical(DATABASE))]],
    ['page without harm', { failed: 200 }, [at(110, critical(problem('dependency/stats:1', 'dependency')))]],
    ['harm cannot be seen', { jobsPerSecond: null }, [at(110, critical(DATABASE))]],
  ])('is %s (%#)', (verdict, during, messages) => {
    expect(severityOf(during, ...messages)?.verdict).toBe(verdict);
  });

  test.each<[string, Message[]]>([
    ['right', [at(110, DATABASE)]],
    ['too high', [at(110, critical(DATABASE))]],
    ['too low', []],
  ])('is %s where the fault states a warning, although no job gets done', (verdict, messages) => {
    const { severity } = scoreOf({ ...CAUSE, mustNotPage: true }, TRUTH, messages, { jobsPerSecond: 0 });
    expect(severity).toMatchObject({ verdict, expected: 'warning' });
  });

  test('of a harmless event is judged only if it pages, however few jobs it leaves to do', () => {
    const verdictOf = (one: object) => scoreOf(null, TRUTH, [at(110, one)], { jobsPerSecond: 0 }).severity?.verdict;
    expect([WEB, critical(WEB)].map(verdictOf)).toEqual([undefined, 'page without harm']);
  });
});

describe('a later message', () => {
  const laterOf = (one: object, cause: Partial<Cause> = {}) =>
    scoreOf({ ...CAUSE, ...cause }, TRUTH, [at(110, DATABASE), at(150, one)]).later;

  test.each([
    ['has another fault', { ...DATABASE, title: 'is slow', fault: 'slow-target' }, ['replaces the cause']],
    ['blames a consequence', WEB, ['blames another party']],
    ['closes the problem', closed(DATABASE), ['over too soon']],
    ['only has other words', { ...DATABASE, title: 'rejects the login' }, ['no news']],
    ['is critical', critical(DATABASE), []],
    ['names another route', { ...DATABASE, reason: 'POST /checkout fails' }, []],
    ['names another service', { ...DATABASE, affected: [{ key: WEB.key, effect: '' }] }, []],
    ['has a clearly higher share', { ...DATABASE, failedShare: 0.5 }, []],
    ['admits that the cause of another problem is not known', problem(WEB.key, 'unknown'), []],
  ])('that %s', (_, one, mistakes) => {
    expect(laterOf(one)).toEqual(mistakes);
  });

  test('is over too soon if only a consequence stays open', () => {
    expect(score(at(110, DATABASE, WEB), at(150, closed(DATABASE))).later).toEqual(['over too soon']);
  });

  test('has no news where nothing more can be seen', () => {
    expect(laterOf(critical(DATABASE), { isSteady: true })).toEqual(['no news']);
  });

  test('states a false share if every request fails, and it says less', () => {
    const saying = (effect: string) =>
      laterOf({ ...DATABASE, affected: [{ key: WEB.key, effect }] }, { isTotal: true });
    expect(['90% fail', '100% fail'].map(saying)).toEqual([['false share'], []]);
  });
});

describe('in the fleet', () => {
  const [BOTH, FAILOVER] = [
    { parties: ['database', 'web'], isEach: true },
    { ...CAUSE, healsItself: true },
  ];
  const PROXY = problem('dependency/proxy:80', 'unknown');

  test.each([
    ['one right problem', true, [], CAUSE, [at(110, DATABASE), at(120, critical(DATABASE))]],
    ['a later problem of a bystander', false, [PROXY.key], CAUSE, [at(110, DATABASE), at(210, PROXY)]],
    ['a second problem without a cause', false, [], CAUSE, [at(110, DATABASE, problem('service/web', 'unknown'))]],
    ['silence', false, [], CAUSE, []],
    ['two problems for two faults', true, [], BOTH, [at(110, DATABASE), at(120, WEB)]],
    ['one problem for two faults', false, [], BOTH, [at(110, DATABASE)]],
    ['a failover without a message', true, [], FAILOVER, []],
    ['a failover that closes by itself', true, [], FAILOVER, [at(110, DATABASE), at(160, closed(DATABASE))]],
    ['a failover that waits for the repair', false, [], FAILOVER, [at(110, DATABASE), at(240, closed(DATABASE))]],
  ])('%s is exact: %s, and blames the healthy %j', (_, isExact, healthy, cause, messages) => {
    expect(scoreOf(cause, { ...TRUTH, isFleet: true }, messages).blame).toEqual({ isExact, healthy });
  });

  test('a problem of a cluster must name the failing node', () => {
    const verdictOf = (reason: string) =>
      scoreOf(CAUSE, { ...TRUTH, nodeNames: ['db-2'] }, [at(110, { ...DATABASE, reason })]).verdict;
    expect(['db-1 is away', 'db-2 is away'].map(verdictOf)).toEqual(['wrong', 'right']);
  });
});
