import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type AccessMode, writeAccessMode } from '@muster/config';
import type { CliContext } from '../context.js';
import { secretOf } from '../local-cluster/cluster-secret.js';
import { startTokenOf } from '../local-cluster/process-identity.js';
import { writeState } from '../local-cluster/state-file.js';
import { secretFor, tokenFor } from './credentials.js';

const TOKEN = 'the-token-of-an-operator';
const URL = 'http://127.0.0.1:9080';
let cwd = '';
beforeEach(() => void (cwd = mkdtempSync(join(tmpdir(), 'muster-local-'))));
afterEach(() => rmSync(cwd, { recursive: true, force: true }));

/** What commands send, for reads and for changes of the Raft group. */
function credentials(mode: AccessMode, url: string, isDemo = false): (string | null)[] {
  const home = join(cwd, '.muster');
  const coordinator = { name: 'coordinator-1', role: 'coordinator', nodeId: null, pid: null, httpUrl: null };
  writeState(home, {
    version: 1,
    isDemo,
    up: { pid: process.pid, startToken: startTokenOf(process.pid) ?? '', startedAtUnixMs: 0 },
    controlSocket: '',
    urls: [URL],
    processes: [{ ...coordinator, state: 'running', startToken: null }],
  });
  writeAccessMode(join(home, 'coordinator-1', 'access'), mode);
  mkdirSync(join(home, 'tokens'));
  writeFileSync(join(home, 'tokens', 'operator'), `${TOKEN}\n`);
  const secret = secretOf(home);
  const context = { env: { XDG_STATE_HOME: cwd }, cwd } as unknown as CliContext;
  const options = { url: [url], data: undefined, secretFile: undefined };
  return [tokenFor(context, options), secretFor(context, options)].map((sent) => (sent === secret ? 'secret' : sent));
}

test.each([
  ['tokens', URL, [TOKEN, TOKEN]],
  ['tokens', 'https://localhost:9080', [TOKEN, TOKEN]],
  ['open', URL, [TOKEN, 'secret']],
  ['local', URL, [TOKEN, 'secret']],
] as const)('a server here that admits by %s, at %s, gets %j', (mode, url, sent) =>
  expect(credentials(mode, url)).toEqual(sent),
);

test("a server's token goes to no other address", () =>
  expect(credentials('tokens', 'http://elsewhere:9080')).not.toContain(TOKEN));

test("`muster up` on a server's folder gets none of its tokens", () =>
  expect(credentials('tokens', URL, true)).toEqual([null, 'secret']));
