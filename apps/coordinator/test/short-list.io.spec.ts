/** A follower accepts the heartbeats of an agent that the leader never sees. */
import { Agent } from '@muster/agent';
import { onTimers } from '@muster/base';
import { CoordinatorTrio } from '../testing/coordinator-trio.js';
import { useVirtualTime } from '../testing/time.js';

const timers = useVirtualTime();
const LIMIT_MS = 90_000;

test(
  'an agent that knows only a follower says why it is no member, and one that knows all says nothing',
  async () => {
    const trio = await CoordinatorTrio.start();
    const warnings: string[] = [];
    const agentOf = (nodeId: string, coordinators: string[]): Agent => {
      const warn = (_: object, text: string): void => void warnings.push(`${nodeId}: ${text}`);
      const logger = { debug() {}, info() {}, warn, error() {} };
      return new Agent({
        ...onTimers(timers),
        nodeId,
        service: 'billing',
        coordinators,
        probe: { host: '127.0.0.1' },
        logger,
      });
    };
    const [follower] = trio.others(await trio.leader());
    const agents = [agentOf('whole', [...trio.urls()]), agentOf('short', [follower.url])];
    try {
      for (const agent of agents) await agent.start();
      const reported = (): string[] => warnings.filter((text) => text.includes('list them all'));
      await timers.until('the warning', () => reported().length > 0, LIMIT_MS);
      expect(reported()).toEqual([expect.stringMatching(/^short: this node knows 1 of 3 coordinators/)]);
    } finally {
      for (const agent of agents) agent.stop();
      await trio.close();
    }
  },
  2 * LIMIT_MS,
);
