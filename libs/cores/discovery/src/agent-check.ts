/** Replies to the `agent-check` of HAProxy, which asks about one server per connection. */
import { hostPort, type Instance } from './instance.js';

const DETAIL_LENGTH_MAX = 200;

/**
 * `query` is a node id or `host:port`. The reply is one line, without its line feed.
 *
 * A draining member gets weight 0 instead of the word `drain`. Only `ready` ends that word's effect, and `ready` would
 * also cancel a maintenance that an operator set in HAProxy.
 */
export function agentCheckReply(query: string, instances: readonly Instance[]): string {
  if (query === '') return 'down #agent-send must name a member';
  const instance = instanceCalled(query, instances);
  if (instance === undefined) return 'down #Muster knows no such member';
  if (instance.health === 'passing') return `up ${instance.weight}%`;
  const { status, marks, failing } = instance.member;
  if (failing?.isOut === true && status === 'DEGRADED') return `down #${status} failing: ${oneLine(failing.detail)}`;
  const hasFailed = status === 'DOWN' || (status === 'SUSPECT' && instance.health === 'critical');
  return `${hasFailed ? 'down' : 'up 0%'} #${[status, ...marks].join(' ')}`;
}

/** A check's text is the member's own: a line break in it would end the reply. */
const oneLine = (text: string): string => text.replaceAll(/[^ -~]+/g, ' ').slice(0, DETAIL_LENGTH_MAX);

/** A dead member may still be listed with the address that its successor has now. */
function instanceCalled(query: string, instances: readonly Instance[]): Instance | undefined {
  const called = instances.filter(
    ({ member, address }) =>
      member.nodeId === query || (address !== null && hostPort(address).toLowerCase() === query.toLowerCase()),
  );
  return (
    called.find(({ health }) => health === 'passing') ??
    called.find(({ member }) => member.status !== 'DOWN') ??
    called[0]
  );
}
