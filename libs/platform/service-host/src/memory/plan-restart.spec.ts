import { type Launch, planRestart } from './plan-restart.js';

const GIB = 1024 ** 3;
const MALLOC = { MALLOC_ARENA_MAX: '2', MALLOC_MMAP_THRESHOLD_: '131072', _MUSTER_RESTARTED_PID: '7' };
const PLAIN: Launch = { execArgv: [], env: {}, pid: 7, platform: 'linux', memoryBytes: 16 * GIB, hasChannel: false };

test('a plain start gets the missing settings, and keeps those that it has', () => {
  const launch = { ...PLAIN, execArgv: ['--max-old-space-size=900'], env: { MALLOC_ARENA_MAX: '4', PATH: '/bin' } };
  expect(planRestart(launch, 8)).toEqual({
    execArgv: ['--max-semi-space-size=8', '--max-old-space-size=900'],
    env: { ...MALLOC, MALLOC_ARENA_MAX: '4', PATH: '/bin' },
  });
});

test('a process with little memory keeps the young generation that V8 chooses', () => {
  expect(planRestart({ ...PLAIN, memoryBytes: 2 * GIB }, 8)).toEqual({ execArgv: [], env: MALLOC });
});

test.each([GIB / 2, 16 * GIB])('a restarted process does not restart again (%d bytes)', (memoryBytes) => {
  const launch = { ...PLAIN, memoryBytes };
  expect(planRestart({ ...launch, ...planRestart(launch, 8) }, 8)).toBeNull();
});

test('a restarted process does not restart again if glibc has removed its settings, but its child does', () => {
  const launch = { ...PLAIN, memoryBytes: GIB };
  const { MALLOC_ARENA_MAX: _arenas, MALLOC_MMAP_THRESHOLD_: _threshold, ...env } = planRestart(launch, 8)!.env;
  expect(planRestart({ ...launch, env }, 8)).toBeNull();
  expect(planRestart({ ...launch, env, pid: 8 }, 8)).not.toBeNull();
});

test.each<Partial<Launch>>([
  { execArgv: ['--max-semi-space-size=64'] },
  { env: { NODE_OPTIONS: '--max_semi_space_size=64' } },
  { execArgv: ['--inspect-brk'] },
  { execArgv: ['--permission'] },
  { hasChannel: true },
  { platform: 'win32' },
])('a process with %j goes on as it was started', (difference) => {
  expect(planRestart({ ...PLAIN, ...difference }, 8)).toBeNull();
});
