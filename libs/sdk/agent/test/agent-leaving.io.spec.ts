/** Tests how an agent ends: with an announcement and a final heartbeat, or like a crash. */
import type { Beat } from '@muster/contracts';
import { until } from '@muster/testing';
import { CALM_MS, agentFixture, recorder, undisturbed } from '../testing/agents.js';
import { FakeBus } from '../testing/fake-bus.js';

const { agentWith, coordinator } = agentFixture();

/** Lists the reported states in order and without repeats, because a busy machine may send an extra heartbeat. */
const changesOf = ({ beats }: { readonly beats: readonly Beat[] }) =>
  beats.map((beat) => beat.state).filter((state, index, all) => state !== all[index - 1]);

test('leaving is announced on the bus and the direct lane, then the final heartbeat follows, and nothing after it', async () => {
  const [bus, fake] = [new FakeBus(), await coordinator()];
  const agent = agentWith({ bus, coordinators: [fake.url], heartbeat: { intervalMs: CALM_MS } });
  await agent.start();
  await until('the lane is open', () => agent['shared'].get('lanesOpen') === 1);
  await Promise.all([agent.leave(), agent.leave()]);
  expect(changesOf(bus)).toEqual(['running', 'leaving', 'left']);
  // The lane may also have carried a first heartbeat, which shows the member's token.
  expect(changesOf(fake).join()).toMatch(/^(running,)?leaving,left$/);
  expect(bus.beats.at(-1)?.seq).toBe(bus.beats.length);
  await until('the lane ended', () => fake.ends.length > 0);
  expect(fake.ends).toEqual(['left']);
});

test('the lanes close only after all coordinators have answered the leave, so that none of them suspects a crash', async () => {
  const fakes = [await coordinator(), await coordinator(), await coordinator()];
  const agent = agentWith({ coordinators: fakes.map(({ url }) => url) });
  await agent.start();
  await until('all of them hear it', () => fakes.every(({ beats }) => beats.length > 0));
  await agent.leave();
  await until('all lanes ended', () => fakes.every(({ ends }) => ends.length > 0));
  expect(fakes.map(({ ends }) => ends)).toEqual([['left'], ['left'], ['left']]);
});

test('one frozen coordinator among several delays a leave only briefly', async () => {
  const lines = await undisturbed(async () => {
    const [well, frozen, logger] = [await coordinator(), await coordinator(), recorder()];
    const agent = agentWith({ coordinators: [well.url, frozen.url], logger });
    await agent.start();
    await until('both hear it', () => well.beats.length > 0 && frozen.beats.length > 0);
    frozen.answers = 'no-heard';
    await agent.leave();
    return logger.lines;
  });
  expect(lines).toContain('left the cluster');
});

test('the final heartbeat reaches the bus even if the coordinator answers no heartbeat', async () => {
  const [bus, fake] = [new FakeBus(), await coordinator()];
  const agent = agentWith({ bus, coordinators: [fake.url], heartbeat: { intervalMs: CALM_MS } });
  await agent.start();
  fake.answers = 'no-heard';
  await agent.leave();
  expect(changesOf(bus)).toEqual(['running', 'leaving', 'left']);
});

test('`stop` looks like a crash to the cluster, because the lane closes without a final heartbeat', async () => {
  const fake = await coordinator();
  const agent = agentWith({ coordinators: [fake.url] });
  await agent.start();
  await until('a beat', () => fake.beats.length > 0);
  agent.stop();
  await until('the lane ended', () => fake.ends.length > 0);
  expect(fake.ends[0]).toBe('running');
});

test('during a long shutdown, the node keeps sending heartbeats in the state `leaving`', async () => {
  const bus = new FakeBus();
  const agent = agentWith({ bus });
  await agent.start();
  await agent.announceLeaving();
  await until('three more beats', () => bus.beats.filter((beat) => beat.state === 'leaving').length >= 4);
  await agent.leave();
  expect(bus.beats.at(-1)?.state).toBe('left');
});

test('leaving ends in bounded time when no coordinator listens, and an agent that never started sends nothing when it leaves', async () => {
  const unused = new FakeBus();
  await agentWith({ bus: unused }).leave();
  expect(unused.beats).toEqual([]);
  await until('a leave that only the bus held up is short', async () => {
    const bus = new FakeBus();
    const agent = agentWith({ bus });
    await agent.start();
    bus.behaviour = 'hangs';
    const startedMs = performance.now();
    await agent.leave();
    return performance.now() - startedMs < 4000;
  });
});
