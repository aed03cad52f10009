/** Eight agents of serf and eight members of ours, in one encrypted cluster that splits and heals. */
import { until } from '@muster/testing';
import { Agent, KEY, NEXT_KEY, startOurs, withSerf } from '../testing/serf-agents.js';
import type { GossipNode } from './gossip-node.js';

const WAIT_MS = 180_000;

async function countsAt(one: Agent | GossipNode): Promise<{ alive: number; failed: number }> {
  const states =
    one instanceof Agent
      ? (await one.members()).map(({ status }) => status)
      : one.members().map(({ condition }) => condition);
  const count = (...words: string[]): number => states.filter((state) => words.includes(state)).length;
  return { alive: count('alive'), failed: count('failed', 'dead') };
}

/** Waits until each member of the side sees that many alive, and the rest of the 16 as failed. */
async function areAmongThemselves(side: readonly (Agent | GossipNode)[]): Promise<void> {
  for (const one of side)
    await until(
      `a side of ${side.length}`,
      async () => {
        const { alive, failed } = await countsAt(one);
        return alive === side.length && failed === 16 - side.length;
      },
      WAIT_MS,
    );
}

withSerf('a mixed cluster of 16', () => {
  test('has one view again after a partition', async () => {
    const first = await Agent.start('serf-0', `-encrypt=${KEY}`);
    const agents = [first];
    const ours: GossipNode[] = [];
    for (let at = 1; at < 8; at += 1)
      agents.push(await Agent.start(`serf-${at}`, `-encrypt=${KEY}`, `-join=127.0.0.1:${first.port}`));
    for (const [at, agent] of agents.entries())
      ours.push(
        await startOurs(`ours-${at}`, agent, { keys: [KEY], reconnectIntervalMs: 2000, exchangeIntervalMs: 5000 }),
      );
    await areAmongThemselves([...agents, ...ours]);

    // With a key of their own, five hear each other and nobody else. Two agents stand still meanwhile.
    const [island, stopped] = [ours.slice(0, 5), agents.slice(0, 2)];
    for (const node of island) node.useKeys([NEXT_KEY]);
    for (const agent of stopped) agent.signal('SIGSTOP');
    await areAmongThemselves(island);
    await areAmongThemselves([...ours.slice(5), ...agents.slice(2)]);

    for (const node of island) node.useKeys([KEY]);
    for (const agent of stopped) agent.signal('SIGCONT');
    await areAmongThemselves([...ours, ...agents]);
    for (const node of ours) expect(node.errorCounts.broken).toBe(0);
  }, 600_000);
});
