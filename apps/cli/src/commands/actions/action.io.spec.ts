import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Visit } from '../../../testing/visit.js';
import type { CliContext } from '../../context.js';
import { createTerminal } from '../../terminal/terminal.js';
import { runAction } from './action.js';

/** Checks how the environment determines the author and the credential of an action. */
async function given(env: Readonly<Record<string, string>>): Promise<{ by: unknown; authorization: unknown }> {
  let body = '';
  let authorization: string | undefined;
  const server = createServer((request, response) => {
    ({ authorization } = request.headers);
    request.on('data', (chunk) => (body += String(chunk)));
    request.on('end', () =>
      response.end(JSON.stringify({ changed: true, index: 1, term: 1, member: { marks: ['draining'] } })),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  try {
    const sink = { write: () => true };
    const context: CliContext = {
      env,
      ask: null,
      cwd: '/',
      terminal: createTerminal({}, sink, sink),
      nowUnixMs: () => 0,
      stopRequested: new AbortController().signal,
      stopAtOnce: new AbortController().signal,
    };
    await runAction(context, {
      action: 'drain',
      node: 'a',
      reason: '',
      yes: false,
      url: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`],
      data: undefined,
      json: false,
    });
    return { by: (JSON.parse(body) as { by: unknown }).by, authorization };
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
}

test.each([
  ['USER first', { USER: 'ada', LOGNAME: 'bob' }, 'ada'],
  ['LOGNAME where there is no USER', { LOGNAME: 'bob' }, 'bob'],
  ['nobody where neither is set', {}, ''],
  ['no more than a coordinator takes', { USER: 'x'.repeat(200) }, 'x'.repeat(128)],
])('an order is given in the name of %s', async (_, env, by) =>
  expect((await given(env as Record<string, string>)).by).toBe(by),
);

test('an order brings the token of the environment, and none where there is none', async () => {
  expect((await given({ MUSTER_TOKEN: 'token-of-ada\n' })).authorization).toBe('Bearer token-of-ada');
  expect((await given({})).authorization).toBeUndefined();
});

describe('as typed', () => {
  const visit = new Visit();
  const answering = (code: number, body: object) => visit.serve(() => [code, body]);

  test.each([
    ['drain', 'cordoned'],
    ['cordon', 'draining'],
  ])('the undo of a %s keeps the mark %s', async (action, mark) => {
    const url = await answering(200, { changed: true, member: { marks: ['cordoned', 'draining'] } });
    expect((await visit.muster([action, 'a', '--url', url])).out).toContain(`muster uncordon a --keep ${mark} --url`);
  });

  test('a dead member that is uncordoned is not promised any work', async () => {
    const url = await answering(200, { changed: true, member: { status: 'DOWN', marks: [] } });
    expect((await visit.muster(['uncordon', 'a', '--url', url])).out).toContain('it gets no work until it runs again');
  });

  test('an action whose answer is lost has an unknown outcome, even if the next address refuses it', async () => {
    const server = createServer(({ socket }) => socket.destroy());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const silent = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const doubting = await answering(503, { code: 'NOT_COMMITTED', message: 'it is not known' });
    const refusing = await answering(404, { code: 'MEMBER_UNKNOWN', message: 'no such member' });
    try {
      for (const urls of [[silent], [refusing, silent], [doubting]])
        expect(await visit.muster(['forget', 'a', '--url', ...urls])).toMatchObject({
          code: 1,
          err: expect.stringContaining('it is not known whether that was done'),
        });
    } finally {
      server.close();
    }
  });
});
