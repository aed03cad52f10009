/** Tests errors that fail no request, because they end in an error page, a refusal or a swallowed write. */
import type { CountedError } from '@muster/contracts';
import { UNCOUNTED_WORK } from '@muster/counting';
import { type Preloaded, preloadFixture } from '../testing/preloaded.js';
import { routeOf } from '../testing/work.js';

const start = preloadFixture();

async function ask(program: Preloaded, ...paths: string[]): Promise<void> {
  const url = await program.joined();
  for (const path of paths) await (await fetch(url + path)).text();
}

async function errorsOf(program: Preloaded, name: string): Promise<CountedError[] | undefined> {
  const beat = await program.beat(({ results }) => results?.errors?.counts.some(({ of }) => of === name));
  return beat.results?.errors?.counts.find(({ of }) => of === name)?.errors;
}

test("errors that lead to an error page or to a middleware's refusal are counted", async () => {
  const program = await start({
    'main.mjs': `import express from 'express';
      class TokenExpiredError extends Error { status = 401; }
      express().engine('html', () => {}).get('/page', (_, to) => to.render('gone.html'))
        .use('/secret', ({ query }, _, next) => next(new TokenExpiredError('token of ' + query.who)))
        .use((error, _, to, __) => to.status(error.status ?? 200).end()).listen(0, '127.0.0.1');`,
  });
  await ask(program, '/page', '/secret?who=jane');
  expect(await errorsOf(program, 'GET /page')).toEqual([
    {
      source: 'thrown',
      name: 'Error',
      message: expect.stringContaining('Failed to lookup view "…"'),
      at: expect.stringContaining('main.mjs:3'),
      n: 1,
    },
  ]);
  expect(await errorsOf(program, 'GET /secret')).toMatchObject([
    { name: 'TokenExpiredError', n: 0, refused: { n: 1, status: 401 } },
  ]);
  expect(JSON.stringify(program.coordinator.beats)).not.toContain('jane');
});

test('an error that is logged just after the answer is outside of all work only if the answer was a success', async () => {
  const program = await start({
    'main.mjs': `import express from 'express';
      const answer = (status, Kind) => (_, to) => to.status(status).end(() => setImmediate(() => console.error(new Kind('late'))));
      express().get('/refused', answer(422, RangeError)).get('/failed', answer(500, SyntaxError)).get('/good', answer(200, TypeError))
        .use(answer(404, URIError)).listen(0, '127.0.0.1');`,
  });
  await ask(program, '/refused', '/failed', '/unknown', '/good');
  expect((await errorsOf(program, UNCOUNTED_WORK))?.map(({ name }) => name)).toEqual(['TypeError']);
});

(process.platform === 'linux' ? describe : describe.skip)('on Linux', () => {
  test('a full disk is reported, however a route writes its file and answers its request', async () => {
    const program = await start({
      'main.mjs': `import express from 'express'; import fs from 'node:fs'; import { writeFile } from 'node:fs/promises';
      express().get('/promise', (_, to) => writeFile('/dev/full', 'a').catch(() => to.end()))
        .get('/callback', (_, to) => fs.writeFile('/dev/full', 'a', () => to.end()))
        .get('/stream', (_, to) => fs.createWriteStream('/dev/full').on('error', () => to.status(500).end()).end('a'))
        .listen(0, '127.0.0.1');`,
    });
    await ask(program, '/promise', '/callback', '/stream');
    for (const route of ['GET /promise', 'GET /callback'])
      expect(await errorsOf(program, route)).toMatchObject([{ source: 'file', code: 'ENOSPC', n: 1 }]);
    expect((await routeOf(program, 'GET /stream')).failures).toMatchObject({
      class: 'disk',
      error: expect.stringContaining('ENOSPC'),
    });
  });
});

(process.env['DATABASE_URL'] ? describe : describe.skip)('with PostgreSQL', () => {
  test('a swallowed violation of a constraint counts as a lost write, and a duplicate key does not', async () => {
    const source = `import express from 'express'; import pg from 'pg';
      const db = new pg.Client({ connectionString: process.env.DATABASE_URL }); await db.connect();
      await db.query("create temporary table item (id int primary key check (id > 0)); insert into item values (1)");
      const insert = (id) => (_, to) => db.query('insert into item values ($1)', [id]).catch(() => {}).then(() => to.end());
      express().get('/negative', insert(-1)).get('/again', insert(1)).listen(0, '127.0.0.1');`;
    const program = await start({ 'main.mjs': source }, { env: { DATABASE_URL: process.env['DATABASE_URL'] } });
    await ask(program, '/negative', '/again');
    expect(await errorsOf(program, 'GET /negative')).toMatchObject([
      { source: 'call', code: '23514', operation: 'INSERT item', isWrite: true },
    ]);
    expect(await errorsOf(program, 'GET /again')).toBeUndefined();
  });
});
