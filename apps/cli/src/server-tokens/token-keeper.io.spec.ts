import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SEALED_TOKENS } from '@muster/service-host/tokens';
import { tokenFileOf } from '../local-cluster/server-tokens.js';
import { readKeeperStatus } from './keeper-status.js';
import { type PeerAnswer, seal, unseal } from './token-exchange.js';
import { TokenKeeper } from './token-keeper.js';
import { EMPTY_LEDGER, ENDED, keyOf, learn, linesIn } from './token-state.js';
import { TokenStore } from './token-store.js';

const SECRET = 'the secret of the cluster';
const BY_HAND = 'a-token-that-somebody-wrote';
let root = '';
const running = new Map<string, TokenKeeper>();

beforeEach(() => void (root = mkdtempSync(join(tmpdir(), 'muster-keeper-'))));
afterEach(async () => {
  for (const name of running.keys()) await stop(name);
  rmSync(root, { recursive: true, force: true });
});

const homeOf = (name: string): string => join(root, name);
const textOf = (name: string, file: 'agent' | 'roles'): string => readFileSync(tokenFileOf(homeOf(name), file), 'utf8');
const agentAt = (name: string): string => textOf(name, 'agent').trim();
const acceptedAt = (name: string): string[] =>
  linesIn(textOf(name, 'roles'))
    .map(({ token }) => token)
    .toSorted();

function answerOf(url: string): PeerAnswer {
  const file = join(homeOf(url), SEALED_TOKENS.file);
  const tokens = running.has(url) && existsSync(file) ? unseal(readFileSync(file, 'utf8'), [SECRET]) : null;
  return tokens === null ? { url, tokens, fault: 'it is silent' } : { url, tokens, fault: null };
}

async function start(name: string, isAlone = false): Promise<TokenKeeper> {
  mkdirSync(homeOf(name), { recursive: true });
  const keeper = new TokenKeeper({
    store: new TokenStore(homeOf(name)),
    access: 'own',
    secrets: () => [SECRET],
    askServers: isAlone ? null : () => Promise.resolve(['one', 'two', 'three'].map(answerOf)),
    hasRunClosed: false,
    onFault: () => undefined,
  });
  await keeper.start();
  running.set(name, keeper);
  return keeper;
}

async function stop(name: string): Promise<void> {
  await running.get(name)?.stop();
  running.delete(name);
}

async function exchange(): Promise<void> {
  for (const keeper of [...running.values(), ...running.values()]) await keeper.current();
}

const revoke = (name: string, token: string) =>
  new TokenStore(homeOf(name)).complete((state) => learn(state, { ends: { [keyOf(token)]: ENDED } }, null));

test('a lone server keeps its tokens over a restart, and makes others when their folder is deleted', async () => {
  await start('one', true);
  const first = acceptedAt('one');
  await stop('one');
  await start('one', true);
  expect(acceptedAt('one')).toEqual(first);
  await stop('one');
  rmSync(join(homeOf('one'), 'tokens'), { recursive: true });
  await start('one', true);
  expect(acceptedAt('one').filter((token) => !first.includes(token))).toHaveLength(4);
  expect(acceptedAt('one')).toHaveLength(4);
});

test('servers that start together make the same tokens, also if none hears of another', async () => {
  await (await start('one')).current();
  await stop('one');
  await (await start('two')).current();
  expect(acceptedAt('two')).toEqual(acceptedAt('one'));
  expect(acceptedAt('two')).toHaveLength(4);
});

test('a server that joins takes the tokens as they are now, with what was changed by hand', async () => {
  await (await start('one')).current();
  const leaked = agentAt('one');
  writeFileSync(tokenFileOf(homeOf('one'), 'roles'), textOf('one', 'roles').replace(leaked, BY_HAND));
  await stop('one');
  await start('two');
  expect(acceptedAt('two')).not.toContain(leaked);
  await start('one');
  await exchange();
  expect([acceptedAt('two'), agentAt('two')]).toEqual([acceptedAt('one'), BY_HAND]);
  expect(acceptedAt('two')).toHaveLength(4);
});

test('a server that was down refuses a revoked token before it listens, and hands out the new one', async () => {
  for (const name of ['one', 'two', 'three']) await (await start(name)).current();
  const leaked = agentAt('one');
  await stop('three');
  await revoke('one', leaked);
  await exchange();
  expect((await readKeeperStatus(homeOf('one')))?.servers.map(({ fault }) => fault)).toEqual([
    null,
    null,
    'it is silent',
  ]);
  await stop('one');
  await start('three');
  expect(acceptedAt('three')).not.toContain(leaked);
  expect([acceptedAt('three'), agentAt('three')]).toEqual([acceptedAt('one'), agentAt('one')]);
});

test('a revoked token does not come back by hand, nor when every server loses its folder of tokens', async () => {
  await (await start('one')).current();
  const leaked = agentAt('one');
  await revoke('one', leaked);
  appendFileSync(tokenFileOf(homeOf('one'), 'roles'), `operator ${leaked}\n`);
  await exchange();
  expect(acceptedAt('one')).not.toContain(leaked);
  const before = acceptedAt('one');
  await stop('one');
  rmSync(join(homeOf('one'), 'tokens'), { recursive: true });
  await (await start('one')).current();
  expect(acceptedAt('one').filter((token) => token === leaked || before.includes(token))).toEqual([]);
});

test('a server whose file of roles is faulty is named to the others', async () => {
  for (const name of ['one', 'two']) await (await start(name)).current();
  appendFileSync(tokenFileOf(homeOf('two'), 'roles'), 'nonsense\n');
  await exchange();
  expect((await readKeeperStatus(homeOf('one')))?.servers[1]?.fault).toContain('line 5');
});

test('sealed tokens show nothing, and open only unchanged and with one of the secrets', () => {
  const tokens = { roles: `agent ${BY_HAND}\n`, handedOut: {}, ledger: EMPTY_LEDGER };
  const sealed = seal(tokens, SECRET);
  expect(Buffer.from(sealed, 'base64').toString('latin1')).not.toContain(BY_HAND);
  expect(unseal(sealed, ['the next secret', SECRET])).toEqual(tokens);
  expect(unseal(sealed, ['another secret'])).toBeNull();
  for (const text of ['', '<html>', sealed.slice(4), `AAAA${sealed.slice(4)}`])
    expect(unseal(text, [SECRET])).toBeNull();
});
