/** What the `Agent` of a request of `node:http` does with it: queue it, or lead it through a forward proxy. */
import { type Fields, fieldsOf, type Method } from '../hooks/guards.js';
import { privateSlot } from '../hooks/private-slot.js';
import { underSymbol } from '../hooks/symbols.js';
import { addressOf } from '../observe/call-table.js';
import { withoutPort } from '../observe/hosts.js';

/** Gives the `HOST:PORT` of the proxy for that of a target. */
type ProxyRule = (address: string) => string | undefined;

const rules = privateSlot<ProxyRule>();

/** Only the host and the port are read. The rest may hold credentials. */
function addressIn(proxy: unknown): string | undefined {
  const { hostname, host, port, protocol } = fieldsOf(proxy);
  const name = hostname || host;
  return typeof name === 'string' ? addressOf(name, port || (protocol === 'https:' ? 443 : 80)) : undefined;
}

function ruleOf(agent: Fields): ProxyRule {
  const { proxyConnectionOptions, shouldUseProxy } = fieldsOf(underSymbol(agent, 'kProxyConfig'));
  // `https-proxy-agent` with its siblings and `hpagent`; `tunnel`; Node itself.
  const proxy = addressIn(agent.proxy ?? agent.proxyOptions ?? proxyConnectionOptions);
  if (typeof shouldUseProxy !== 'function') return () => proxy;
  const config = underSymbol(agent, 'kProxyConfig');
  return (address) =>
    (shouldUseProxy as Method).call(config, withoutPort(address), address.split(':').at(-1)) ? proxy : undefined;
}

export const proxyOf = (agent: object | undefined, address: string): string | undefined =>
  agent && (rules.get(agent) ?? rules.set(agent, ruleOf(fieldsOf(agent))))(address);

/** The `HOST:PORT` for whose next free socket the request waits. */
export function queuedFor(request: { readonly agent?: object }): string | undefined {
  if (Object.keys(fieldsOf(fieldsOf(request.agent).requests)).length === 0) return undefined;
  const { host, port } = fieldsOf(underSymbol(request, 'requestOptions'));
  return port === undefined ? undefined : addressOf(host, port);
}
