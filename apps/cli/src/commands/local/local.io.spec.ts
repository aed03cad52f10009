/** The commands for the local cluster, as they are typed. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';
import { serveControl } from '../../local-cluster/control-socket.js';
import { LocalCluster } from '../../local-cluster/local-cluster.js';
import { startTokenOf } from '../../local-cluster/process-identity.js';
import { readState, writeState } from '../../local-cluster/state-file.js';
import { controlHandler } from './up-control.js';

const visit = new Visit();
const muster = (...args: string[]) => visit.muster(args);

/** What `muster up` keeps, with one trivial process; owned by this test process. */
async function runningCluster(): Promise<LocalCluster> {
  const home = join(visit.cwd, '.muster');
  const socket = join(visit.cwd, 'a.sock');
  const script = `const fs = require('fs'); fs.rmSync('${socket}', { force: true }); require('net').createServer().listen('${socket}')`;
  const cluster = new LocalCluster({
    specs: [
      {
        name: 'a',
        role: 'producer',
        nodeId: 'a',
        httpUrl: 'http://127.0.0.1:1',
        ports: [1],
        args: ['-e', script],
        env: {},
        readiness: { kind: 'socket', path: socket },
        startsAfter: [],
        stopStage: 0,
      },
    ],
    nodePath: process.execPath,
    nodeArgs: [],
    env: {},
    logsFolder: join(home, 'logs'),
    listener: { onReady() {}, onEnded() {}, onStopped() {}, onChange() {} },
  });
  const controlSocket = join(visit.cwd, 'control.sock');
  const handler = controlHandler(cluster, () => {});
  const control = await serveControl(controlSocket, handler);
  visit.afterwards(() => control.close());
  visit.afterwards(() => cluster.stop(AbortSignal.abort(), () => {}));
  await cluster.start();
  writeState(home, {
    version: 1,
    up: { pid: process.pid, startToken: startTokenOf(process.pid) ?? '', startedAtUnixMs: 0 },
    controlSocket,
    urls: [],
    processes: cluster.rows(),
  });
  return cluster;
}

test('ps --json gives name, role, nodeId, pid and httpUrl of each process', async () => {
  const cluster = await runningCluster();
  const { code, out } = await muster('ps', '--json');
  expect(code).toBe(EXIT.ok);
  expect(JSON.parse(out)).toEqual([
    {
      name: 'a',
      role: 'producer',
      nodeId: 'a',
      pid: cluster.rows()[0]?.pid,
      httpUrl: 'http://127.0.0.1:1',
      state: 'running',
    },
  ]);
});

test('ps shows a table without colour in a pipe', async () => {
  const cluster = await runningCluster();
  const { out } = await muster('ps');
  expect(out.split('\n').map((line) => line.split(/\s+/))).toEqual([
    ['NAME', 'STATE', 'PID', 'URL'],
    ['a', 'running', String(cluster.rows()[0]?.pid), 'http://127.0.0.1:1'],
    [''],
  ]);
});

test('kill and start work by name, and ps tells the truth between them', async () => {
  const cluster = await runningCluster();
  const pid = cluster.rows()[0]?.pid;
  expect(JSON.parse((await muster('kill', 'a', '--json')).out)).toEqual({
    name: 'a',
    pid,
    atUnixMs: expect.any(Number),
  });
  expect(JSON.parse((await muster('ps', '--json')).out)).toMatchObject([{ name: 'a', pid: null, state: 'killed' }]);
  expect((await muster('kill', 'a')).err).toMatch(/a is not running; `muster start a` starts it/);
  const named = await muster('kill', 'a', '--data', join(visit.cwd, '.muster'));
  expect(named.err).toContain(`\`muster start a --data ${join(visit.cwd, '.muster')}\` starts it`);
  expect((await muster('start', 'a')).out).toMatch(/a is running again, as pid \d+/);
  expect(await muster('start', 'a')).toMatchObject({
    code: EXIT.failed,
    err: expect.stringMatching(/already running, as pid/),
  });
});

test('stop ends a process gracefully, says what brings it back, and knows when there is nothing to stop', async () => {
  const cluster = await runningCluster();
  const pid = cluster.rows()[0]?.pid;
  expect(await muster('stop', 'a')).toMatchObject({
    code: EXIT.ok,
    out: expect.stringContaining(`a (pid ${pid}) is stopped. \`muster start a\` brings it back`),
  });
  expect(JSON.parse((await muster('ps', '--json')).out)).toMatchObject([{ name: 'a', pid: null, state: 'exited' }]);
  expect(await muster('stop', 'a')).toMatchObject({
    code: EXIT.failed,
    err: expect.stringMatching(/a is not running/),
  });
});

test('a name that nobody has is a mistake of usage, and the names there are are listed', async () => {
  await runningCluster();
  expect(await muster('kill', 'producer-9')).toMatchObject({
    code: EXIT.usage,
    err: 'muster: there is no process "producer-9" here; there are: a\n',
  });
});

test('a second `up` in the same folder is refused with the pid of the first', async () => {
  await runningCluster();
  expect(await muster('up')).toMatchObject({
    code: EXIT.alreadyRunning,
    err: expect.stringContaining(`is already running here (pid ${process.pid})`),
  });
});

test('a folder that cannot be used is named, with what the system says and what to do', async () => {
  writeFileSync(join(visit.cwd, 'file'), '');
  expect(await muster('up', '--data', join(visit.cwd, 'file', 'folder'))).toMatchObject({
    code: EXIT.failed,
    err: expect.stringMatching(
      /^muster: cannot keep a cluster in .*folder: ENOTDIR.* Choose another folder with --data\.\n$/,
    ),
  });
});

test('fewer coordinators than the cluster has are refused, for the others would be missed', async () => {
  for (const name of ['coordinator-1', 'coordinator-2', 'coordinator-3'])
    mkdirSync(join(visit.cwd, '.muster', 'data', name), { recursive: true });
  expect(await muster('up', '--coordinators', '1')).toMatchObject({
    code: EXIT.usage,
    err: expect.stringMatching(
      /has 3 coordinators, and not all of them would be started\.\n.*--coordinators 3, or start over with --fresh --coordinators 1/,
    ),
  });
});

test.each([['ps'], ['kill', 'a'], ['stop', 'a'], ['start', 'a'], ['down']])(
  '%s says so when no cluster runs here',
  async (...args) => {
    expect(await muster(...args)).toMatchObject({
      code: EXIT.noCluster,
      err: expect.stringMatching(/no local cluster is running here .* Start one with `muster up`/),
    });
  },
);

test('a state file whose `up` was killed is not believed, and `down` removes it', async () => {
  await runningCluster();
  const home = join(visit.cwd, '.muster');
  const state = readState(home);
  if (state === null) throw new Error('no state was written');
  writeState(home, { ...state, up: { ...state.up, startToken: 'another process that had this pid' }, processes: [] });
  expect(await muster('ps')).toMatchObject({
    code: EXIT.noCluster,
    err: expect.stringMatching(/`muster up` of this cluster .* is gone/),
  });
  expect((await muster('down')).code).toBe(EXIT.ok);
  expect(readState(home)).toBeNull();
});

test('bus says in one line why a file cannot be opened', async () => {
  const later = new DatabaseSync(join(visit.cwd, 'bus.sqlite'));
  later.exec('PRAGMA user_version = 2');
  later.close();
  const { code, err } = await muster(
    'bus',
    '--socket',
    join(visit.cwd, 'b.sock'),
    '--file',
    join(visit.cwd, 'bus.sqlite'),
  );
  expect(code).toBe(EXIT.failed);
  expect(err).toMatch(
    /^muster: .*it has format 2, and this release reads format 1: start the newer release again.*\n$/,
  );
});
