/** Leases as scripts and node-cron use them, in a started cluster. */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { Agent } from '@muster/agent';
import { programOf } from '@muster/test-cluster';
import { TestProcess } from '@muster/testing';
import { createTask } from 'node-cron';
import { eventually, exitCodeOf, OtherPrograms } from '../testing/other-programs.js';
import { cluster } from './shared-cluster.js';

const TEST_MS = 300_000;
const programs = new OtherPrograms(cluster);

/** `script` runs in a shell. */
const leased = (options: string, script: string) =>
  programs.start([process.execPath, programOf('cli'), 'lease', ...options.split(' '), '--', 'sh', '-c', script]);
const tokenOf = ({ output }: { output: string }): number => Number(/token (\d+)/.exec(output)?.[1]);
const HOLD = 'echo token $MUSTER_LEASE_TOKEN; while :; do sleep 0.1; done';

test(
  'a script waits for its turn, gets a greater token, and ends with its own code; --no-wait does not run it',
  async () => {
    const first = leased('backup --node-id first', HOLD);
    await eventually('the first runs', () => tokenOf(first) > 0);
    const second = leased('backup --node-id second --keep 5m', 'echo token $MUSTER_LEASE_TOKEN; exit 7');
    const hasty = leased('backup --no-wait', 'echo token 1');
    expect([await exitCodeOf(hasty), tokenOf(hasty)]).toEqual([75, NaN]);
    await eventually('the second waits', () => second.output.includes("asking for the lease 'backup'"));
    expect(cluster.muster('leases').out).toMatch(new RegExp(`scripts +backup +first +${tokenOf(first)} `));
    first.signal('SIGTERM');
    expect([await exitCodeOf(first), await exitCodeOf(second)]).toEqual([143, 7]);
    expect(tokenOf(second)).toBeGreaterThan(tokenOf(first));
    expect(await exitCodeOf(leased('backup --wait 1s', 'true'))).toBe(75);
    expect(cluster.muster('leases').out).toMatch(/second released it, free in .* first released it .* ago/);
  },
  TEST_MS,
);

test(
  'a script that fails is a problem that quotes no argument, until a run succeeds',
  async () => {
    const isOpen = (): boolean => /\bsh ended with exit code 3/.test(cluster.muster('problems', '--json').out);
    expect(await exitCodeOf(leased('report', 'exit 3 # hunter2'))).toBe(3);
    await eventually('it is a problem', isOpen);
    expect(cluster.muster('problems', '--json').out).not.toContain('hunter2');
    expect(await exitCodeOf(leased('report', 'true'))).toBe(0);
    await eventually('it is over', () =>
      JSON.parse(cluster.muster('problems', '--json').out).problems.every(
        ({ key }: { key: string }) => key !== 'script/scripts/report',
      ),
    );
  },
  TEST_MS,
);

test(
  'a script that ignores SIGTERM is killed when its lease is lost',
  async () => {
    const run = leased('stubborn --ttl 8s', `trap 'echo asked' TERM; ${HOLD}`);
    await eventually('it runs', () => tokenOf(run) > 0);
    run.pause();
    await eventually('the lease expires', () => /stubborn +nobody.*did not renew/.test(cluster.muster('leases').out));
    run.resume();
    expect(await exitCodeOf(run)).toBe(75);
    expect(run.output).toMatch(/the lease 'stubborn' is lost/);
  },
  TEST_MS,
);

test(
  'a script dies with its wrapper',
  async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const connect = `require('net').connect(${(server.address() as AddressInfo).port}, '127.0.0.1')`;
    const run = leased('orphan', `"${process.execPath}" -e "${connect}"; true`);
    const [socket] = await once(server, 'connection');
    const closed = once(socket.resume(), 'close');
    run.signal('SIGKILL');
    await expect(closed).resolves.toEqual([false]);
    server.close();
  },
  TEST_MS,
);

test.each(['lease prompt', 'run --service prompt'])(
  'in a terminal, the program of muster %s reads a prompt and gets Ctrl-C',
  async (words) => {
    const program = `trap "echo interrupted; exit 3" INT; read word </dev/tty; echo got $word; ${HOLD}`;
    const line = `exec "${process.execPath}" "${programOf('cli')}" ${words} -- sh -c '${program}'`;
    const env = { ...process.env, SHELL: '/bin/sh', MUSTER_CLUSTER_COORDINATORS: programs.coordinators.join() };
    const terminal = new TestProcess('script', ['-qec', line, '/dev/null'], { stdio: 'pipe', env });
    try {
      terminal.child.stdin?.write('secret\n');
      await eventually('the prompt is read', () => terminal.output.includes('got secret') || terminal.hasEnded);
      terminal.child.stdin?.write('\x03');
      await eventually('it ends', () => terminal.hasEnded);
      expect(terminal.report()).toMatch(/^exit code 3: .*got secret.*interrupted/s);
    } finally {
      await terminal.kill();
    }
  },
  TEST_MS,
);

test(
  'node-cron runs each tick on one of three instances',
  async () => {
    const [ran, skipped]: [string[], string[]] = [[], []];
    const stops = ['a', 'b', 'c'].map((nodeId) => {
      const agent = new Agent({
        service: 'cron',
        nodeId,
        coordinators: programs.coordinators,
        probe: false,
        logger: false,
      });
      const options = { name: 'job', distributed: true, runCoordinator: agent.runCoordinator() };
      const task = createTask('* * * * * *', ({ date }) => void ran.push(date.toISOString()), options);
      task.on('execution:skipped', ({ date }) => void skipped.push(date.toISOString()));
      void task.start();
      return async () => {
        await task.destroy();
        agent.stop();
      };
    });
    try {
      await eventually('three ticks', () => ran.length >= 3 && skipped.length >= 6);
    } finally {
      await Promise.all(stops.map((stop) => stop()));
    }
    expect(ran).toEqual([...new Set(ran)]);
  },
  TEST_MS,
);
