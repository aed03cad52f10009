/**
 * Starts and stops each program of a bundle once, so that `runtime/load.cjs` records the bytecode of what a start runs.
 *
 * The programs use free loopback ports and a temporary folder, and get none of the caller's settings.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

const WARM_UP_MS_MAX = 120_000;
/** The wait for what a service loads once it is up. A part that comes later only lacks its bytecode. */
const LAZY_PARTS_MS_MAX = 3000;

export async function warmUp(bundle) {
  // Not TMPDIR, which may be too long for the path of a socket.
  const home = mkdtempSync('/tmp/muster-warm-up-');
  // The coordinator needs the address of a coordinator before its own port is known.
  const nobody = createServer((_request, response) => response.writeHead(503).end()).listen(0, '127.0.0.1');
  await once(nobody, 'listening');
  const children = [];
  const common = settingsIn(home);
  const start = (program, env, args = []) => {
    const own = { MUSTER_NODE_ID: program, MUSTER_NODE_DATA_DIR: join(home, program) };
    const child = startProgram(bundle, program, args, { cwd: home, env: { ...common, ...own, ...env } });
    children.push(child);
    return child;
  };
  try {
    start('muster', {}, ['bus', '--socket', join(home, 'bus.sock'), '--file', join(home, 'bus.sqlite')]);
    const coordinator = start('coordinator', {
      MUSTER_CLUSTER_COORDINATORS: `http://127.0.0.1:${nobody.address().port}`,
      MUSTER_RAFT_PORT: '0',
      MUSTER_RAFT_HOST: '127.0.0.1',
    });
    const [, url] = await coordinator.prints(/"url":"([^"]+)".*is up/);
    const member = { MUSTER_CLUSTER_COORDINATORS: url };
    // A database that does not exist loads the drivers too, and saves the seconds that creating one takes.
    const consumer = start('consumer', {
      ...member,
      MUSTER_DATABASE_URL: `postgres://muster@localhost/none?host=${home}`,
    });
    const members = [consumer, start('producer', member), start('gateway', member)];
    const loaded = Promise.allSettled([
      consumer.prints(/ENOENT/),
      ...members.map((one) => one.prints(/gossip listens/)),
    ]);
    await Promise.all(members.map((one) => one.prints(/is up/)));
    await Promise.race([loaded, pause(LAZY_PARTS_MS_MAX, undefined, { ref: false })]);
    await Promise.all(children.map((child) => child.record()));
  } finally {
    await Promise.all(children.map((child) => child.kill()));
    nobody.close().closeAllConnections();
    rmSync(home, { recursive: true, force: true });
  }
}

const settingsIn = (home) => ({
  RECORD_MUSTER_BYTECODE: '1',
  MUSTER_BUS_URL: `embedded:${join(home, 'bus.sock')}`,
  MUSTER_HTTP_HOST: '127.0.0.1',
  MUSTER_HTTP_PORT: '0',
  MUSTER_GOSSIP_KEY: randomBytes(32).toString('base64'),
  MUSTER_GOSSIP_PORT: '0',
  MUSTER_GOSSIP_JOIN_DIR: join(home, 'gossip'),
});

function startProgram(bundle, program, args, options) {
  const child = spawn(
    process.execPath,
    ['--require', join(bundle, 'parent-guard.js'), join(bundle, `${program}.js`), ...args],
    { ...options, timeout: WARM_UP_MS_MAX, killSignal: 'SIGKILL' },
  );
  const ended = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const endBy = (signal) => () => (child.kill(signal), ended);
  return {
    record: endBy('SIGUSR2'),
    kill: endBy('SIGKILL'),
    prints: (pattern) =>
      new Promise((resolve, reject) => {
        child.stdout.on('data', () => pattern.test(output) && resolve(pattern.exec(output)));
        ended.then(() => reject(new Error(`${program} did not print ${pattern}:\n${output.slice(-2000)}`)), reject);
      }),
  };
}
