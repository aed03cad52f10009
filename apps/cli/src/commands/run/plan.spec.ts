import type { CliContext } from '../../context.js';
import { planOf, type RunFlags, type RunPlan } from './plan.js';

const plan = (flags: Partial<RunFlags>, env: Record<string, string> = {}): Promise<RunPlan> =>
  planOf({ env: { ...env, MUSTER_TOKEN: 'token' }, cwd: '/' } as Partial<CliContext> as CliContext, {
    service: 'web',
    scheme: 'http',
    port: 8000,
    coordinator: ['http://127.0.0.1:1'],
    ...flags,
  });

test.each([
  [{}, {}, 0],
  [{}, { MUSTER_NODE_PROBE_PORT: '7070' }, 7070],
  [{ probePort: 7071 }, { MUSTER_NODE_PROBE_PORT: '7070' }, 7071],
])('with %j and %j the probe port is %i', async (flags, env, port) => {
  expect((await plan(flags, env)).agent.probe).toMatchObject({ port });
});

test.each([
  ['seven', /^MUSTER_NODE_PROBE_PORT is seven: give it a whole number/],
  ['70000', /^MUSTER_NODE_PROBE_PORT is 70000/],
  ['8000', /is the port of the program/],
])('the probe port %s is refused', async (port, message) => {
  await expect(plan({}, { MUSTER_NODE_PROBE_PORT: port })).rejects.toThrow(message);
});

test.each([
  [{ host: '10.0.0.5', advertisePort: 8001 }, {}],
  [{}, { MUSTER_NODE_ADVERTISE_HOST: '10.0.0.5', MUSTER_NODE_ADVERTISE_PORT: '8001' }],
])('with %j and %j it announces the published port, and checks its own', async (flags, env) => {
  const { agent, checks } = await plan({ ...flags, check: ['/health'] }, env);
  expect(agent).toMatchObject({ httpUrl: 'http://10.0.0.5:8001', probe: false, tags: undefined });
  expect(checks).toMatchObject([{ url: 'http://127.0.0.1:8000/health' }]);
  const { probe } = (await plan({ ...flags, probePort: 7001 }, env)).agent;
  expect(probe).toEqual({ host: '0.0.0.0', advertiseHost: '10.0.0.5', port: 7001 });
});

test('a published port needs the port behind it', async () => {
  await expect(plan({ port: undefined, advertisePort: 8001 })).rejects.toThrow('--advertise-port needs --port');
});

test('it says that the program holds its port, unless the address may be that of a proxy', async () => {
  expect((await plan({ tag: { team: 'a' } })).agent.tags).toEqual({ 'muster-proof': 'port', team: 'a' });
  expect((await plan({ host: 'ingress', tag: { team: 'a' } })).agent.tags).toEqual({ team: 'a' });
});
