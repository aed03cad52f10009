import { type Message, scoreOf } from './score.js';

const KEYS = { database: ['dependency/db:1'], statistics: ['dependency/stats:1'], web: ['service/web'] };
const TRUTH = { calmUntilUnixMs: 50_000, beganUnixMs: 100_000, repairedUnixMs: 200_000, keys: KEYS };
const CAUSE = { parties: ['database'], says: /login/ };

const problem = (key: string, kind: string, title = 'refuses the login') => ({
  key,
  cause: { kind },
  title,
  reason: '',
  change: 'opened',
  openedAtUnixMs: 1,
});
const [DATABASE, WEB] = [problem('dependency/db:1', 'dependency'), problem('service/web', 'service')];
const closed = (one: object) => ({ ...one, change: 'closed' });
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
