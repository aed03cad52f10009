/** Builds the start line, which says what the preload has found and what it cannot see. This file is pure. */
import { isLoopback } from '@muster/net';

export interface Found {
  readonly nodeId: string;
  readonly service: string;
  readonly version: string | undefined;
  readonly url: string | undefined;
  /** Holds this machine's address on the route to the cluster. */
  readonly ownHost: string;
  /** Lists the CommonJS files that Node has loaded. */
  readonly files: readonly string[];
  readonly patched: readonly string[];
  /** Lists the libraries whose version the agent does not support, such as `pg 9.0.0`. */
  readonly unsupported: readonly string[];
  /** Lists what the agent cannot observe, in phrases such as `the calls of the package mqtt`. */
  readonly unobserved: readonly string[];
  /** Lists the hooks that `MUSTER_DISABLE_HOOKS` has switched off. */
  readonly disabled: readonly string[];
  /** Says why no stacks are sampled, if the agent has switched sampling off by itself. */
  readonly sampling: string | undefined;
  readonly warning: string | undefined;
  /** Names the gateway that relays its heartbeats, if one does. */
  readonly via?: string | undefined;
  readonly mixture: string | undefined;
  readonly hasNest: boolean;
  readonly hasConsumer: boolean;
  readonly servesGrpc: boolean;
  readonly sharesPort: boolean;
}

const isHttp = (url: string | undefined): boolean => url?.startsWith('http') === true;

const listLibraries = ({ hasNest, patched }: Found): string[] => [...(hasNest ? ['NestJS'] : []), ...patched];

function listSeen({ url, disabled, hasConsumer, servesGrpc }: Found): string[] {
  const seesRequests = servesGrpc || (isHttp(url) && !disabled.includes('http-server'));
  return [...(seesRequests ? ['requests'] : []), 'calls', ...(hasConsumer ? ['consumers'] : []), 'crashes'];
}

/** True if any known library is loaded, even without its hook. Otherwise the libraries may be inside a bundle. */
function hasKnownLibraries(found: Found): boolean {
  const packages = new Set(
    found.files.map((file) => /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file.replaceAll('\\', '/'))?.[1]),
  );
  return (
    listLibraries(found).length + found.unsupported.length > 0 || found.disabled.some((name) => packages.has(name))
  );
}

function listUnseen(found: Found): string[] {
  const hasOtherProtocol = found.url !== undefined && !isHttp(found.url) && !found.servesGrpc;
  return [
    ...(hasOtherProtocol ? ['requests that are not HTTP/1'] : []),
    ...found.unsupported.map((library) => `${library} (unsupported version)`),
    ...(hasKnownLibraries(found) ? [] : ['libraries inside a bundle, if it has one']),
    ...found.unobserved,
  ].filter(Boolean);
}

export function summaryOf(found: Found): string {
  const { nodeId, service, version, url, disabled } = found;
  const [libraries, seen, unseen] = [listLibraries(found), listSeen(found), listUnseen(found)];
  const isHidden = url !== undefined && isLoopback(new URL(url).hostname) && !isLoopback(found.ownHost);
  return [
    `${nodeId} joined ${service}${version === undefined ? '' : ` ${version}`} ${url === undefined ? 'without a port' : `at ${url}`}`,
    found.via && `reports through ${found.via}, because it cannot connect to the coordinators themselves`,
    `sees ${seen.join(', ')}${libraries.length === 0 ? '' : ` (${libraries.join(', ')})`}`,
    unseen.length > 0 && `cannot see ${unseen.join(', ')}`,
    disabled.length > 0 && `switched off: ${disabled.join(', ')}`,
    found.sampling,
    found.warning,
    isHidden && `other hosts cannot reach that address: listen on ${found.ownHost.includes(':') ? '::' : '0.0.0.0'}`,
    found.sharesPort && 'workers share that port, so requests cannot be kept from one of them',
    found.mixture && `warning: ${found.mixture}`,
  ]
    .filter(Boolean)
    .join('; ');
}
