import { vitalsSchema } from '@muster/contracts';
import { until } from '@muster/testing';
import { Checks } from './checks.js';

async function resultsOf(checks: Checks, count: number) {
  checks.runAll();
  await until('the checks have results', () => checks.results().length === count);
  return checks.results();
}

test('a check may return a boolean, return an outcome, or throw', async () => {
  const checks = new Checks();
  checks.register('plain', () => true, 1000);
  checks.register('explained', async () => ({ ok: false, detail: 'disk 97 % full' }), 1000);
  checks.register('broken', () => Promise.reject(new Error('ECONNREFUSED')), 1000);
  expect(await resultsOf(checks, 3)).toEqual([
    { name: 'plain', ok: true },
    { name: 'explained', ok: false, detail: 'disk 97 % full' },
    { name: 'broken', ok: false, detail: 'ECONNREFUSED' },
  ]);
});

test('with error messages off, a check reports only the code or class of its error, and no detail that it returns', async () => {
  const checks = new Checks(false);
  checks.register('thrown', () => Promise.reject(new RangeError('Ada')), 1000);
  checks.register('coded', () => Promise.reject(Object.assign(new Error('Ada'), { code: 'EPIPE' })), 1000);
  checks.register('indicator', () => ({ db: { status: 'down', message: 'Ada' } }), 1000);
  checks.register('explained', () => ({ ok: false, detail: 'disk full' }), 1000);
  const details = (await resultsOf(checks, 4)).map(({ detail }) => detail);
  expect(details).toEqual(['RangeError', 'EPIPE', 'db is down', undefined]);
});

test('what a check throws, and the message of an indicator, are redacted', async () => {
  const checks = new Checks();
  checks.register('thrown', () => Promise.reject(new Error('no way to app:pw@db:5432')), 1000);
  checks.register('indicator', () => ({ mail: { status: 'down', message: 'refused ada@example.com' } }), 1000);
  checks.register('coded', () => ({ mail: { status: 'down', code: 'ada@example.com' } }), 1000);
  const details = (await resultsOf(checks, 3)).map(({ detail }) => detail);
  expect(details).toEqual(['no way to …@db:5432', 'mail is down: refused …@…', 'mail is down']);
});

test.each([true, false])('a detail that a check returns is redacted like an error, with ok: %s', async (ok) => {
  const name = String.fromCodePoint(74, 97, 110, 101);
  const text = `${name} ${name.toLowerCase()}@example.com smtp://mailer:${name}-77@mail:587`;
  const checks = new Checks();
  checks.register('text', () => ({ ok, detail: `cannot send the invoice of ${text}` }), 1000);
  checks.register('error', () => ({ ok, detail: new Error(text) as never }), 1000);
  checks.register('object', () => ({ ok, detail: { customer: name } as never }), 1000);
  checks.register('list', () => ({ ok, detail: [name] as never }), 1000);
  checks.register('key', () => ({ [`${name}@example.com`]: { status: 'down' } }), 1000);
  const results = await resultsOf(checks, 5);
  expect(JSON.stringify(results).toLowerCase()).not.toContain(name.toLowerCase());
  expect(results[0]?.detail).toContain('cannot send the invoice of …');
});

test('a check that vouches for its detail sends it as it is, even with error messages off', async () => {
  const checks = new Checks(false);
  checks.register('own', () => ({ ok: false, detail: 'joining as ada@m-1' }), 1000, { verbatim: true });
  expect((await resultsOf(checks, 1))[0]?.detail).toBe('joining as ada@m-1');
});

test('a check that hangs is reported as failed and is not started again while it hangs', async () => {
  const checks = new Checks();
  let started = 0;
  checks.register(
    'hung',
    () => {
      started += 1;
      return Promise.withResolvers<boolean>().promise;
    },
    20,
  );
  expect(await resultsOf(checks, 1)).toEqual([{ name: 'hung', ok: false, detail: 'no answer within 20 ms' }]);
  checks.runAll();
  checks.runAll();
  expect(started).toBe(1);
});

test('a check that has recovered is run again and reported as passing', async () => {
  const checks = new Checks();
  const first = Promise.withResolvers<boolean>();
  let runs = 0;
  checks.register('slow once', () => (++runs === 1 ? first.promise : true), 20);
  expect((await resultsOf(checks, 1))[0]?.ok).toBe(false);
  first.resolve(true);
  await until('it is well', () => {
    checks.runAll();
    return checks.results()[0]?.ok === true;
  });
});

test("a check's detail is cut to the length that a heartbeat allows", async () => {
  const checks = new Checks();
  checks.register('talkative', () => ({ ok: true, detail: 'x'.repeat(1000) }), 1000, { verbatim: true });
  expect((await resultsOf(checks, 1))[0]?.detail).toHaveLength(256);
});

test('a check that exceeds the limits of a heartbeat is refused when it is registered', () => {
  const checks = new Checks();
  const unregister = checks.register('a', () => true, 1000);
  expect(() => checks.register('a', () => true, 1000)).toThrow("a check named 'a' is registered already");
  unregister();
  checks.register('a', () => true, 1000);
  expect(() => checks.register('', () => true, 1000)).toThrow('give it 1 to 64');
  expect(() => checks.register('b', () => true, Number.NaN)).toThrow(
    "the time limit of check 'b' is NaN ms: give it more than 0",
  );
  for (let count = 1; count < 32; count++) checks.register(`check ${count}`, () => true, 1000);
  expect(() => checks.register('straw', () => true, 1000)).toThrow('at most 32');
});

test('any return value of a check becomes a result that a coordinator accepts', async () => {
  const checks = new Checks();
  const odd: Record<string, unknown> = {
    nothing: undefined,
    word: 'fine',
    number: { ok: true, detail: 42 },
    noDetail: { ok: true, detail: null },
    okWord: { ok: 'yes' },
  };
  for (const [name, outcome] of Object.entries(odd)) checks.register(name, () => outcome as boolean, 1000);
  const results = await resultsOf(checks, 5);
  expect(vitalsSchema.shape.checks.parse(results)).toEqual([
    {
      name: 'nothing',
      ok: false,
      detail: 'the check returned undefined: it must return true, false or { ok, detail }',
    },
    {
      name: 'word',
      ok: false,
      detail: 'the check returned a value of type string: it must return true, false or { ok, detail }',
    },
    { name: 'number', ok: true, detail: '…' },
    { name: 'noDetail', ok: true },
    {
      name: 'okWord',
      ok: false,
      detail: 'the check returned a value of type object: it must return true, false or { ok, detail }',
    },
  ]);
});

test("only the agent's own checks send a verdict, because that of an application is not redacted", async () => {
  const checks = new Checks();
  const verdict = { kind: 'crashed', group: 'billing', error: 'Ada' } as const;
  checks.registerOwn('own', () => ({ ok: false, verdict }), 1000);
  checks.register('foreign', () => ({ ok: false, verdict }), 1000, { verbatim: true, isOwn: true } as object);
  expect(await resultsOf(checks, 2)).toEqual([
    { name: 'own', ok: false, verdict },
    { name: 'foreign', ok: false },
  ]);
});
