/** Tests how an agent picks its incarnation from what the coordinators know about its node. */
import { until } from '@muster/testing';
import { CALM_MS, agentFixture, recorder, undisturbed } from '../testing/agents.js';
import { FakeBus } from '../testing/fake-bus.js';
import type { FakeCoordinator } from '../testing/fake-coordinator.js';

const { agentWith, coordinator } = agentFixture();

test('a node whose clock was set back takes the incarnation after the one that the cluster knows', async () => {
  const { fake, told } = await undisturbed(async () => {
    const asked = await coordinator();
    asked.knownIncarnation = Number.MAX_SAFE_INTEGER - 10;
    const heard: number[] = [];
    await agentWith({ coordinators: [asked.url], onIncarnation: (incarnation) => heard.push(incarnation) }).start();
    return { fake: asked, told: heard };
  });
  await until('a beat', () => fake.beats.length > 0);
  expect(told).toEqual([Number.MAX_SAFE_INTEGER - 9]);
  expect(fake.hellos.at(-1)).toEqual({ nodeId: 'node-1', incarnation: Number.MAX_SAFE_INTEGER - 9 });
  expect(fake.beats[0]).toMatchObject({ incarnation: Number.MAX_SAFE_INTEGER - 9, seq: 1 });
});

test('the greatest incarnation that any coordinator knows counts, in whatever order the coordinators answer', async () => {
  const own = Date.now() * 1024;
  const { fakes, told, logger } = await undisturbed(async () => {
    const asked = [await coordinator(), await coordinator(), await coordinator()];
    for (const [at, known] of [own - 5_000_000, own + 9_000_000_000, own + 8_000_000_000].entries())
      (asked[at] as FakeCoordinator).knownIncarnation = known;
    const [heard, lines] = [[] as number[], recorder()];
    await agentWith({
      coordinators: asked.map(({ url }) => url),
      logger: lines,
      onIncarnation: (incarnation) => heard.push(incarnation),
    }).start();
    return { fakes: asked, told: heard, logger: lines };
  });
  expect(told).toEqual([own + 9_000_000_001]);
  await until('all of them hear it', () => fakes.every(({ beats }) => beats.length > 0));
  expect(fakes.map(({ beats }) => beats[0]?.incarnation)).toEqual([told[0], told[0], told[0]]);
  expect(logger.lines.filter((line) => line.includes('another process'))).toEqual([]);
});

test('the first heartbeat waits for the welcome of every coordinator that can be reached', async () => {
  const { quick, known } = await undisturbed(async () => {
    const [one, slow] = [await coordinator(), await coordinator()];
    slow.answers = 'no-welcome';
    const agent = agentWith({ coordinators: [one.url, slow.url] });
    const started = agent.start();
    await until('both were greeted', () => one.hellos.length > 0 && slow.hellos.length > 0);
    const later = agent.incarnation + 5;
    // Once the quick coordinator's lane is open, an agent that did not wait would already be sending a heartbeat.
    await until('the quick one is a lane', () => agent['shared'].get('lanesOpen') === 1);
    await new Promise(setImmediate);
    slow.say({ v: 1, kind: 'welcome', coordinatorId: slow.coordinatorId, knownIncarnation: later });
    await started;
    return { quick: one, known: later };
  });
  await until('a beat', () => quick.beats.length > 0);
  expect(quick.beats[0]?.incarnation).toBe(known + 1);
});

test('no duplicate node id is reported when a coordinator that knows a greater incarnation is reached after a lagging one', async () => {
  const [behind, gone] = [await coordinator(), await coordinator()];
  const { url } = gone;
  await gone.close();
  const logger = recorder();
  const agent = agentWith({ coordinators: [behind.url, url], logger });
  await agent.start();
  await until('the one that lags behind hears it', () => behind.beats.length > 0);
  const own = agent.incarnation;
  const ahead = await coordinator(Number(new URL(url).port));
  ahead.knownIncarnation = own + 5;
  await until('it grew', () => agent.incarnation === own + 6);
  await until('both hear of it', () => [behind, ahead].every(({ beats }) => beats.at(-1)?.incarnation === own + 6));
  expect(logger.lines.filter((line) => line.includes('another process'))).toEqual([]);
});

test('an `onIncarnation` callback that throws is logged, and the heartbeats continue', async () => {
  const [bus, logger] = [new FakeBus(), recorder()];
  const agent = agentWith({
    bus,
    logger,
    onIncarnation: () => {
      throw new Error('a bug of the host');
    },
  });
  await agent.start();
  await until('two beats', () => bus.beats.length >= 2);
  expect(logger.lines[0]).toContain('onIncarnation threw');
});

test('with the option `knownIncarnation`, the agent waits for no coordinator', async () => {
  const bus = new FakeBus();
  const told: number[] = [];
  const agent = agentWith({
    bus,
    heartbeat: { intervalMs: CALM_MS },
    knownIncarnation: () => Number.MAX_SAFE_INTEGER - 10,
    onIncarnation: (incarnation) => told.push(incarnation),
  });
  await agent.start();
  await until('a beat', () => bus.beats.length > 0);
  expect(bus.beats[0]).toMatchObject({ incarnation: Number.MAX_SAFE_INTEGER - 9, seq: 1 });
  expect(told).toEqual([Number.MAX_SAFE_INTEGER - 9]);
});

test('a coordinator that is reached late still raises the incarnation, and the sequence numbers start again', async () => {
  const [bus, gone] = [new FakeBus(), await coordinator()];
  const { url } = gone;
  await gone.close();
  const told: number[] = [];
  const agent = agentWith({
    bus,
    coordinators: [url],
    heartbeat: { intervalMs: 300 },
    onIncarnation: (incarnation) => told.push(incarnation),
  });
  await agent.start();
  await until('beats without its word', () => bus.beats.length > 2);
  const own = agent.incarnation;
  const fake = await coordinator(Number(new URL(url).port));
  fake.knownIncarnation = own + 5;
  await until('it grew', () => agent.incarnation === own + 6);
  await until('beats of it', () => bus.beats.some(({ incarnation }) => incarnation === own + 6));
  expect(bus.beats.find(({ incarnation }) => incarnation === own + 6)?.seq).toBe(1);
  expect(told).toEqual([own, own + 6]);
  await until('the coordinator is greeted again', () => fake.hellos.length > 1);
  expect(fake.hellos.map(({ incarnation }) => incarnation)).toEqual([own, own + 6]);
});

test('a second process with the same node id is logged once, and the agent does not raise its incarnation to compete', async () => {
  const [fake, logger] = [await coordinator(), recorder()];
  const agent = agentWith({ coordinators: [fake.url], logger });
  await agent.start();
  await until('a beat', () => fake.beats.length > 0);
  const own = agent.incarnation;
  fake.knownIncarnation = own + 1000;
  fake.outcome = 'stale';
  const before = fake.beats.length;
  await until('more beats', () => fake.beats.length > before + 3);
  expect(agent.incarnation).toBe(own);
  expect(logger.lines.filter((line) => line.includes('another process uses this node id'))).toHaveLength(1);
});

test("a coordinator's message that a newer process uses the node id is logged once", async () => {
  const [bus, fake, logger] = [new FakeBus(), await coordinator(), recorder()];
  const agent = agentWith({ bus, coordinators: [fake.url], logger });
  await agent.start();
  await until('the lane is open', () => fake.hellos.length > 0);
  for (let time = 0; time < 2; time++)
    fake.say({ v: 1, kind: 'welcome', coordinatorId: 'c1', knownIncarnation: agent.incarnation + 1000 });
  fake.say({ v: 1, kind: 'drain', isDraining: true, reason: 'afterwards' });
  await until('all of it was heard', () => agent.isDraining);
  expect(logger.lines.filter((line) => line.includes('another process uses this node id'))).toHaveLength(1);
});

test('a process becomes the member again when a newer process with its node id has ended, and logs that', async () => {
  const [bus, fake, logger] = [new FakeBus(), await coordinator(), recorder()];
  const agent = agentWith({ bus, coordinators: [fake.url], logger });
  await agent.start();
  await until('a beat', () => bus.beats.length > 0);
  const newer = agent.incarnation + 1000 * 1024 * 1024;
  const welcome = { v: 1, kind: 'welcome', coordinatorId: fake.coordinatorId, knownIncarnation: newer } as const;
  fake.say(welcome);
  fake.say({ ...welcome, isGone: true });
  await until('it goes on beyond it', () => agent.incarnation > newer);
  await until('beats of it', () => bus.beats.at(-1)?.incarnation === agent.incarnation);
  expect(bus.beats.find(({ incarnation }) => incarnation === agent.incarnation)?.seq).toBe(1);
  expect(logger.lines.filter((line) => line.includes('is the member again'))).toHaveLength(1);
  // The other coordinators send the same message a moment later, which must change nothing.
  const own = agent.incarnation;
  fake.say({ ...welcome, isGone: true });
  fake.say({ v: 1, kind: 'drain', isDraining: true, reason: 'afterwards' });
  await until('all of it was heard', () => agent.isDraining);
  expect(agent.incarnation).toBe(own);
});

test('a leaving process does not become the member again when a newer process with its node id has ended', async () => {
  const [bus, fake] = [new FakeBus(), await coordinator()];
  const agent = agentWith({ bus, coordinators: [fake.url] });
  await agent.start();
  await until('the lane is open', () => fake.hellos.length > 0);
  await agent.announceLeaving();
  const own = agent.incarnation;
  fake.say({ v: 1, kind: 'welcome', coordinatorId: 'c1', knownIncarnation: own + 1000, isGone: true });
  fake.say({ v: 1, kind: 'drain', isDraining: true, reason: 'afterwards' });
  await until('all of it was heard', () => agent.isDraining);
  expect(agent.incarnation).toBe(own);
});
