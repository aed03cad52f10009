/** Programs without an agent as members: by `muster run`, by Consul's npm client, and by small heartbeats. */
import { createRequire } from 'node:module';
import type { Why } from '@muster/contracts';
import { freePort } from '@muster/testing';
import { ask, eventually, exitCodeOf, OtherPrograms, PLAIN_SERVER } from '../testing/other-programs.js';
import { cluster } from './shared-cluster.js';

const TEST_MS = 300_000;
const programs = new OtherPrograms(cluster);

describe('muster run', () => {
  async function wrapped(name: string, env = {}) {
    const port = await freePort();
    const options = `--service ${name} --node-id ${name} --port ${port} --check /health --tag expose=true`;
    const run = programs.run(options, [process.execPath, PLAIN_SERVER], { PORT: String(port), ...env });
    return { port, run };
  }

  test(
    'a program joins when it is ready, is called, shows its own vitals, and is DOWN when it is killed',
    async () => {
      const { port, run } = await wrapped('wrapped', { HEALTH: '503' });
      await eventually('some failed checks', async () => (await ask(port)).checks >= 3);
      expect(await programs.members()).not.toHaveProperty('wrapped');
      const { pid } = await ask(port, '/set-health/200');
      expect(JSON.parse(await programs.untilCalled('wrapped/'))).toMatchObject({ pid });

      await ask(port, '/spin');
      const busy = await programs.untilMember(
        'wrapped',
        (one) => (one.vitals?.cpuProcess ?? 0) * one.resources.cores > 0.15,
      );
      expect(busy.vitals?.unmeasured).toEqual({ eventLoop: true, errors: true });
      expect(cluster.muster('why', 'wrapped').out).toMatch(/^(?![^]*event loop)[^]*heartbeats arrive/);

      process.kill(pid, 'SIGKILL');
      expect(await exitCodeOf(run)).toBe(137);
      expect((await programs.untilMember('wrapped', 'DOWN')).reasonFacts?.kind).toBe('crashed');
      expect((await programs.call('wrapped/')).status).toBe(503);
    },
    TEST_MS,
  );

  test(
    'SIGHUP is only passed on; at SIGTERM the member leaves first; the exit code is that of the program',
    async () => {
      const { port, run } = await wrapped('leaver');
      await programs.untilCalled('leaver/');
      run.signal('SIGHUP');
      await eventually('SIGHUP', () => run.output.includes('got SIGHUP'));
      expect((await programs.call('leaver/')).status).toBe(200);

      run.signal('SIGTERM');
      await eventually('SIGTERM', () => run.output.includes('got SIGTERM'));
      expect((await programs.members())['leaver']?.status).toBe('LEAVING');
      await ask(port, '/exit/7');
      expect(await exitCodeOf(run)).toBe(7);
      await programs.untilMember('leaver', 'LEFT');
    },
    TEST_MS,
  );

  test(
    'a missing program gives 127 and one line',
    async () => {
      const run = programs.run('--service missing', ['no-such-program']);
      expect(await exitCodeOf(run)).toBe(127);
      expect(run.output.trim()).toMatch(/^.*no-such-program cannot be run: there is no such program$/);
    },
    TEST_MS,
  );

  test(
    'without a command it follows a port: DOWN when that is refused, and back when it answers',
    async () => {
      const { port, server } = await programs.server();
      const run = programs.run(
        `--service beside --node-id beside --port ${port} --check-interval 0.2s --tag expose=true`,
      );
      await programs.untilCalled('beside/');
      await server.kill();
      await programs.untilMember('beside', 'DOWN');
      await programs.server({}, port);
      await programs.untilMember('beside', ({ status }) => status === 'JOINING' || status === 'HEALTHY');
      run.signal('SIGTERM');
      expect(await exitCodeOf(run)).toBe(0);
      await programs.untilMember('beside', 'LEFT');
    },
    TEST_MS,
  );
});

describe("Consul's npm client", () => {
  type Calls<Name extends string> = Record<Name, (options?: object | string) => Promise<unknown>>;
  /** The package has no types. */
  const Consul = createRequire(import.meta.url)('consul') as new (options: object) => {
    agent: {
      service: Calls<'register' | 'deregister' | 'maintenance' | 'list'>;
      check: Calls<'pass' | 'warn' | 'fail' | 'list'>;
    };
    health: Calls<'service'>;
  };
  const client = () => new Consul({ host: '127.0.0.1', port: programs.gatewayPort });

  test(
    'a service with an HTTP check is called while it passes, except in maintenance, and leaves',
    async () => {
      const { agent, health } = client();
      const { port } = await programs.server();
      const [id, nodeId] = ['pages', 'pages-127.0.0.1'];
      const check = { http: `http://localhost:${port}/health`, interval: '1s' };
      await agent.service.register({ name: id, port, tags: ['expose=true', 'blue'], meta: { version: '2' }, check });
      expect(await agent.service.list()).toMatchObject({
        pages: { Port: port, Tags: ['expose=true', 'blue'], Meta: { version: '2' } },
      });
      await programs.untilMember(nodeId, 'HEALTHY');
      await programs.untilCalled('pages/');
      expect(await health.service({ service: id, passing: true })).toMatchObject([{ Service: { ID: id, Port: port } }]);

      // A gateway tries a cordoned member if there is no other.
      const spare = await programs.server();
      await agent.service.register({ name: id, id: 'spare', port: spare.port, tags: ['expose=true'] });
      await programs.untilMember('spare-127.0.0.1', 'HEALTHY');
      await agent.service.maintenance({ id, enable: true, reason: 'new disk' });
      for (let call = 0; call < 20; call++)
        expect(await (await programs.call('pages/')).json()).toMatchObject({ pid: spare.server.pid });
      await agent.service.deregister('spare');
      expect(await health.service({ service: id, passing: true })).toEqual([]);
      await agent.service.maintenance({ id, enable: false });
      expect(await health.service({ service: id, passing: true })).toHaveLength(1);

      await ask(port, '/set-health/503');
      const { failing } = await programs.untilMember(nodeId, (one) => one.status === 'DEGRADED' && !!one.failing);
      expect(failing).toMatchObject({ isOut: true, detail: expect.stringContaining('503') });
      await eventually('a critical check', async () => JSON.stringify(await agent.check.list()).includes('"critical"'));

      await agent.service.deregister(id);
      expect(await agent.service.list()).toEqual({});
      await programs.untilMember(nodeId, 'LEFT');
      await expect(agent.service.deregister(id)).rejects.toMatchObject({ statusCode: 404 });
    },
    TEST_MS,
  );

  test(
    'a service with a TTL check joins at its first pass, and follows what it reports',
    async () => {
      const { agent } = client();
      const { port } = await programs.server();
      const [id, nodeId] = ['service:jobs', 'jobs-127.0.0.1'];
      const untilCheck = (status: string) =>
        eventually(status, async () => JSON.stringify(await agent.check.list()).includes(`"Status":"${status}"`));
      await agent.service.register({ name: 'jobs', port, tags: ['expose=true'], check: { ttl: '5m' } });
      expect((await programs.members())[nodeId]?.status).toBe('JOINING');
      await agent.check.pass(id);
      await programs.untilCalled('jobs/');
      await untilCheck('passing');

      await agent.check.warn({ id, note: 'the queue is long' });
      expect((await programs.untilMember(nodeId, 'DEGRADED')).failing).toBeUndefined();
      await untilCheck('warning');
      await agent.check.fail({ id, note: 'no database' });
      expect((await programs.untilMember(nodeId, (one) => one.failing?.isOut === true)).failing?.detail).toMatch(
        /no database/,
      );
      await untilCheck('critical');
      await agent.service.deregister('jobs');
      await programs.untilMember(nodeId, 'LEFT');
    },
    TEST_MS,
  );

  test(
    'ids may hold slashes, which this client escapes and the client for Go does not',
    async () => {
      const { agent } = client();
      const put = async (path: string, body?: string): Promise<number> =>
        (await fetch(`${programs.gateway}/v1/agent/${path}`, { method: 'PUT', body: body ?? null })).status;
      const checks = [{ ttl: '5m' }, { ttl: '5m', checkid: 'disk:/var/lib' }];
      await agent.service.register({ name: 'stack', id: 'stack/web/1', checks });
      await agent.check.pass('service:stack/web/1:1');
      for (const action of ['fail', 'warn', 'pass']) expect(await put(`check/${action}/disk:/var/lib`)).toBe(200);
      expect(await put('check/update/service:stack/web/1:1', '{"Status":"passing"}')).toBe(200);
      expect(await put('check/deregister/disk:/var/lib')).toBe(200);
      expect(await put('service/maintenance/stack/web/1?enable=true')).toBe(200);
      const one = await fetch(`${programs.gateway}/v1/agent/service/stack/web/1`);
      expect(await one.json()).toMatchObject({ ID: 'stack/web/1' });
      expect(await put('service/deregister/')).toBe(400);
      expect(await put('service/deregister/stack/web')).toBe(404);
      expect(await put('service/deregister/stack/web/1')).toBe(200);
      expect(await agent.service.list()).toEqual({});
    },
    TEST_MS,
  );

  test(
    'a script check is refused',
    async () => {
      const refused = client().agent.service.register({ name: 'script', check: { args: ['true'], interval: '1s' } });
      await expect(refused).rejects.toMatchObject({ statusCode: 400 });
      expect(Object.keys(await programs.members()).join()).not.toContain('script');
    },
    TEST_MS,
  );
});

test(
  'node id, service and address make a heartbeat; sent to every coordinator, it counts once',
  async () => {
    const { port } = await programs.server();
    const beat = { nodeId: 'small-1', service: 'small', address: `http://127.0.0.1:${port}` };
    const send = (body: object, url = programs.coordinators[0]) =>
      fetch(`${url}/cluster/beats`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      });
    let rounds = 0;
    const round = async (): Promise<void> => {
      for (const url of programs.coordinators) await send(beat, url);
      rounds += 1;
    };
    const beating = setInterval(() => void round(), 1000);
    try {
      await eventually('enough heartbeats to show a rhythm', () => rounds >= 6);
      const member = await programs.untilMember('small-1', 'HEALTHY');
      expect(member.httpUrl).toBe(beat.address);
      expect(member.vitals?.unmeasured).toEqual({ cpu: true, memory: true, eventLoop: true, errors: true });
      const why = (await (await fetch(`${programs.gateway}/cluster/members/small-1/why`)).json()) as Why;
      expect(why.now?.gapMeanMs).toBeGreaterThan(700);
    } finally {
      clearInterval(beating);
    }
    expect((await send({ ...beat, service: 'Not a name' })).status).toBe(400);
    await send({ ...beat, state: 'left' });
    await programs.untilMember('small-1', 'LEFT');
  },
  TEST_MS,
);
