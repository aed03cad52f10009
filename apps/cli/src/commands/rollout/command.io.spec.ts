/** `muster rollout` against a fake compose project. */
import { FakeCompose } from '../../../testing/fake-compose.js';
import { runMuster } from '../../../testing/run-muster.js';
import { Visit } from '../../../testing/visit.js';
import type { CliContext } from '../../context.js';
import { EXIT } from '../../exit-codes.js';

const visit = new Visit();

async function composed(scale: Readonly<Record<string, number>>) {
  const compose = new FakeCompose(scale);
  const url = await visit.serve(({ path }) => {
    if (path === '/cluster/status') return [200, { totalNodes: 1, healthyNodes: 1, ...compose.observation() }];
    return path.endsWith('/drain') ? [200, { changed: true, index: 9, term: 1, member: { marks: [] } }] : [404, {}];
  });
  return {
    compose,
    rollout: (args: readonly string[], ask: CliContext['ask'] = null) =>
      runMuster({ cwd: visit.cwd, run: compose.run, ask }, 'rollout', ...args, '--compose', '--url', url),
  };
}

test('--dry-run shows the order and who is alone, and restarts nobody', async () => {
  const { compose, rollout } = await composed({ gateway: 2, consumer: 1, producer: 2, postgres: 1 });
  const { code, out } = await rollout(['--dry-run']);
  expect(code).toBe(EXIT.ok);
  expect(out.trim().split('\n')).toEqual([
    '1  muster-producer-2',
    expect.stringMatching(/^ +2 {2}muster-producer-1$/),
    expect.stringMatching(/^ +3 {2}muster-consumer-1 +alone: log records wait on the bus/),
    expect.stringMatching(/^ +4 {2}muster-gateway-2$/),
    expect.stringMatching(/^ +5 {2}muster-gateway-1$/),
  ]);
  expect(JSON.parse((await rollout(['--dry-run', '--json', 'consumer'])).out)).toEqual({
    steps: [{ name: 'muster-consumer-1', service: 'consumer', pauses: expect.stringMatching(/wait on the bus/) }],
    notRunning: [],
  });
  expect(compose.ended).toEqual([]);
});

test('a service with one process is restarted only if somebody says so', async () => {
  const { compose, rollout } = await composed({ consumer: 1, producer: 2 });
  expect(await rollout([])).toMatchObject({
    code: EXIT.usage,
    err: expect.stringMatching(/muster-consumer-1: .*\n.*--yes.*muster rollout producer/),
  });
  const questions: string[] = [];
  const no = (question: string): Promise<string> => Promise.resolve(questions.push(question) > 0 ? 'n' : '');
  expect(await rollout([], no)).toMatchObject({ code: EXIT.failed, err: 'muster: nothing was restarted\n' });
  expect(questions).toHaveLength(1);
  expect(compose.ended).toEqual([]);
});

test('where one of two does not run, the other is alone, and how to start the first is said', async () => {
  const { compose, rollout } = await composed({ gateway: 2 });
  compose.stopped = 'gateway';
  expect(await rollout(['gateway'])).toMatchObject({
    code: EXIT.usage,
    err: expect.stringMatching(
      /muster-gateway-2: .*\n +muster-gateway-1 is not running; `docker start muster-gateway-1` starts it/,
    ),
  });
  expect(compose.ended).toEqual([]);
});

test('a name that nothing has is a mistake of usage, and the names there are are listed', async () => {
  const { rollout } = await composed({ gateway: 2 });
  expect(await rollout(['gatway'])).toMatchObject({
    code: EXIT.usage,
    err: expect.stringMatching(
      /nothing here is named "gatway"; there are: gateway, muster-gateway-2, muster-gateway-1/,
    ),
  });
});

test('what it stopped at, how to go on and how to go back are told, and nothing is left drained', async () => {
  const { compose, rollout } = await composed({ gateway: 2 });
  const { code, err } = await rollout(['--back', '0.1s', '--finish', '0s', '--balancer', '0s']);
  expect(code).toBe(EXIT.failed);
  expect(compose.ended).toEqual([['gateway-2']]);
  expect(err).toMatch(/✗ muster-gateway-2 +it has not come back, after 0\.\d s/);
  expect(err).toMatch(/done +none\n +left +muster-gateway-2, muster-gateway-1 +\(muster-gateway-2 was restarted/);
  expect(err).toMatch(/drained +none/);
  expect(err).toMatch(/go on +muster rollout gateway --compose --url/);
  expect(err).toMatch(/undo +.*then muster rollout muster-gateway-2 --compose --url/);
});
