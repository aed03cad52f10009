import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CliContext } from '../../context.js';
import { EXIT } from '../../exit-codes.js';
import { createProgram } from '../../program.js';
import { writeKeeperStatus } from '../../server-tokens/keeper-status.js';
import { createTerminal } from '../../terminal/terminal.js';

const HOUR_MS = 3_600_000;
let home = '';
let nowUnixMs = 0;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'muster-token-'));
  writeFileSync(join(home, 'server.lock'), '');
  nowUnixMs = HOUR_MS;
});
afterEach(() => rmSync(home, { recursive: true, force: true }));

async function muster(line: string) {
  const [out, err]: [string[], string[]] = [[], []];
  const sinkOf = (said: string[]) => ({ write: (text: string) => said.push(text) > 0 });
  const context: CliContext = {
    env: { MUSTER_NODE_DATA_DIR: home },
    ask: null,
    cwd: home,
    terminal: createTerminal({}, sinkOf(out), sinkOf(err)),
    nowUnixMs: () => nowUnixMs,
    stopRequested: new AbortController().signal,
    stopAtOnce: new AbortController().signal,
  };
  const code = await createProgram(context)(['token', ...line.split(' ')]);
  return { code, out: out.join('').trim(), err: err.join('') };
}

const roles = (): string => readFileSync(join(home, 'tokens', 'roles'), 'utf8');

test.each([
  ['billing', 'agent,service:billing,name:billing'],
  ['shop --service web,cart --service orders', 'agent,service:web,service:cart,service:orders,name:shop'],
  ['grafana --role Viewer', 'viewer,name:grafana'],
  ['web --role agent,viewer', 'agent,viewer,service:web,name:web'],
])('`add %s` prints nothing but a token with the rights %s, which `show` prints again', async (args, grant) => {
  const { out: token } = await muster(`add ${args}`);
  expect(roles()).toContain(`\n${grant} ${token}\n`);
  expect((await muster(`show ${args.split(' ')[0]}`)).out).toBe(token);
  expect((await muster('list')).out).not.toContain(token);
});

test.each([
  ['add agent', 'there is a token named agent already'],
  ['add a,operator', 'the name of a token has at most 48'],
  ['add x --role admin', 'there is no role admin'],
  ['add x --service a:b', "no service can be named 'a:b'"],
  ['add x --role viewer --service a', '--service limits only the role agent'],
  ['replace nobody', "no token with the name or id 'nobody'"],
  ['replace agent --grace 5', 'Give it a number and a unit'],
  ['revoke agent', 'confirm with --yes'],
  [`revoke ${'f'.repeat(64)} --yes`, 'accepts no such token'],
])('`%s` changes nothing, and says why', async (line, why) => {
  await muster('list');
  const before = roles();
  expect(await muster(line)).toMatchObject({ out: '', err: expect.stringContaining(why) });
  expect(roles()).toBe(before);
});

test('after `replace`, both tokens are accepted for the given time, and only the new one is shown', async () => {
  const { out: old } = await muster('add billing');
  const { out: fresh } = await muster('replace billing --grace 2h');
  expect((await muster('show billing')).out).toBe(fresh);
  for (const token of [old, fresh]) expect(roles()).toContain(`agent,service:billing,name:billing ${token}`);
  nowUnixMs += 2 * HOUR_MS;
  expect((await muster('list')).out.match(/^billing/gm)).toHaveLength(1);
  expect(roles()).not.toContain(old);
});

test('`revoke` by name ends a token and the one that it replaces, and by its text only that one', async () => {
  const tokens = [
    (await muster('show agent')).out,
    (await muster('replace agent')).out,
    (await muster('replace agent')).out,
  ];
  const accepted = (): boolean[] => tokens.map((token) => roles().includes(token));
  await muster(`revoke ${tokens[0]} --yes`);
  expect(accepted()).toEqual([false, true, true]);
  expect((await muster('revoke agent --yes')).err).toContain('muster token show agent');
  expect(accepted()).toEqual([false, false, false]);
  expect(roles()).toContain(`agent ${(await muster('show agent')).out}\n`);
});

test('a faulty line stops a change, which the server would ignore', async () => {
  await muster('list');
  appendFileSync(join(home, 'tokens', 'roles'), 'admin abcdefghijklmnopqrstuvwxyz\n');
  expect(await muster('revoke agent --yes')).toMatchObject({
    code: EXIT.failed,
    err: expect.stringContaining('line 5'),
  });
});

test("a team's own file of roles, and a folder of no server, are left alone", async () => {
  await writeKeeperStatus(home, { access: 'given', servers: [] });
  expect(await muster('add billing')).toMatchObject({
    code: EXIT.failed,
    err: expect.stringContaining('edit that file'),
  });
  expect((await muster('list --data nowhere')).code).toBe(EXIT.noCluster);
  expect(roles).toThrow('ENOENT');
});
