/** How an agent ends: with an announcement and a final beat, or like a crash. */
import type { Beat } from '@muster/contracts';
import { until } from '@muster/testing';
import { CALM_MS, agentFixture, recorder, undisturbed } from '../testing/agents.js';
import { FakeBus } from '../testing/fake-bus.js';

const { agentWith, coordinator } = agentFixture();

/** The reported states in order, without repeats: a busy machine may send an extra beat. */
const changesOf = ({ beats }: { readonly beats: readonly Beat[] }) =>
  beats.map((beat) => beat.state).filter((state, index, all) => state !== all[index - 1]);

test('leaving is announced on both lanes, then the last word follows, then silence', async () => {
  const [bus, fake] = [new FakeBus(), await coordinator()];
  const agent = agentWith({ bus, coordinators: [fake.url], heartbeat: { intervalMs: CALM_MS } });
  await agent.start();
  await until('the lane is open', () => agent['shared'].get('lanesOpen') === 1);
  await Promise.all([agent.leave(), agent.leave()]);
  expect(changesOf(bus)).toEqual(['running', 'leaving', 'left']);
  expect(changesOf(fake)).toEqual(['leaving', 'left']);
  expect(bus.beats.at(-1)?.seq).toBe(bus.beats.length);
  await until('the lane ended', () => fake.ends.length > 0);
  expect(fake.ends).toEqual(['left']);
});

test('leaving is answered by all coordinators before the lanes end, so that none of them looks for a crash', async () => {
  const fakes = [await coordinator(), await coordinator(), await coordinator()];
  const agent = agentWith({ coordinators: fakes.map(({ url }) => url) });
  await agent.start();
  await until('all of them hear it', () => fakes.every(({ beats }) => beats.length > 0));
  await agent.leave();
  await until('all lanes ended', () => fakes.every(({ ends }) => ends.length > 0));
  expect(fakes.map(({ ends }) => ends)).toEqual([['left'], ['left'], ['left']]);
});

test('a frozen coordinator among others does not hold a leave for long', async () => {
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

test('the last word is on the bus although the coordinator takes beats and answers none', async () => {
  const [bus, fake] = [new FakeBus(), await coordinator()];
  const agent = agentWith({ bus, coordinators: [fake.url], heartbeat: { intervalMs: CALM_MS } });
  await agent.start();
  fake.answers = 'no-heard';
  await agent.leave();
  expect(changesOf(bus)).toEqual(['running', 'leaving', 'left']);
});

test('stopping is a crash to those who look: the lane breaks without a last word', async () => {
  const fake = await coordinator();
  const agent = agentWith({ coordinators: [fake.url] });
  await agent.start();
  await until('a beat', () => fake.beats.length > 0);
  agent.stop();
  await until('the lane ended', () => fake.ends.length > 0);
  expect(fake.ends[0]).toBe('running');
});

test('while a long shutdown lasts the node goes on saying that it is leaving', async () => {
  const bus = new FakeBus();
  const agent = agentWith({ bus });
  await agent.start();
  await agent.announceLeaving();
  await until('three more beats', () => bus.beats.filter((beat) => beat.state === 'leaving').length >= 4);
  await agent.leave();
  expect(bus.beats.at(-1)?.state).toBe('left');
});

test('leaving ends in bounded time when nobody listens, and an agent that never started leaves in silence', async () => {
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
