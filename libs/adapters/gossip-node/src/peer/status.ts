/** A peer's HTTP status and log messages. Pure. */
import type { Report } from '@muster/gossip';
import type { NodeMember } from '../gossip-node.js';
import { formatAddress } from '../wire/ip.js';

export type StatusLabel = 'up' | 'down' | 'left';

export interface PeerRow {
  readonly nodeId: string;
  readonly status: StatusLabel;
  readonly address: string;
  /** Null for members that are not Muster peers, such as serf agents. */
  readonly url: string | null;
  readonly pid: number | null;
  /** When it last answered the reporting peer. */
  readonly lastHeartbeatTime: string;
  /** Estimated round-trip time from the reporting peer; null while it is unknown. */
  readonly rttMs: number | null;
  readonly tags: Readonly<Record<string, string>>;
}

export interface PeerStatus {
  readonly nodeId: string;
  readonly status: 'up';
  readonly pid: number;
  readonly uptimeMs: number;
  readonly upCount: number;
  readonly downCount: number;
  /** The reporting peer comes first. */
  readonly peers: readonly PeerRow[];
}

/** The tag that marks a member as a peer. Its value is the process id. */
export const PID_TAG = 'pid';

const LABELS: Readonly<Record<NodeMember['condition'], StatusLabel>> = {
  alive: 'up',
  suspect: 'up',
  leaving: 'up',
  dead: 'down',
  left: 'left',
};

export interface Clock {
  /** The same moment on both clocks. */
  readonly ms: number;
  readonly unixMs: number;
  readonly startedMs: number;
}

export function statusOf(members: readonly NodeMember[], pid: number, now: Clock): PeerStatus {
  const [self, ...others] = members;
  const inOrder = others.toSorted((one, other) => (one.name < other.name ? -1 : 1));
  const peers = [...(self === undefined ? [] : [self]), ...inOrder].map((member) => rowOf(member, now));
  const count = (word: StatusLabel): number => peers.filter(({ status }) => status === word).length;
  return {
    nodeId: self?.name ?? '',
    status: 'up',
    pid,
    uptimeMs: Math.round(now.ms - now.startedMs),
    upCount: count('up'),
    downCount: count('down'),
    peers,
  };
}

function rowOf({ name, condition, address, tags, lastSeenMs, rttMs }: NodeMember, now: Clock): PeerRow {
  const where = formatAddress(address);
  const pid = Number(tags[PID_TAG]);
  const isPeer = Number.isInteger(pid) && pid > 0;
  return {
    nodeId: name,
    status: LABELS[condition],
    address: where,
    url: isPeer ? `http://${where}` : null,
    pid: isPeer ? pid : null,
    lastHeartbeatTime: new Date(now.unixMs - (now.ms - lastSeenMs)).toISOString(),
    rttMs: rttMs === null ? null : Number(rttMs.toFixed(3)),
    tags,
  };
}

/** The log message for a report; null if it needs none. */
export function sentenceOf(report: Report, addressOf: (name: string) => string): string | null {
  switch (report.kind) {
    case 'member':
      return memberSentence(report.name, report.is, addressOf);
    case 'event':
      return `event ${report.event.name}${report.event.payload.length === 0 ? '' : `: ${new TextDecoder().decode(report.event.payload)}`}`;
    case 'surveyed':
      return null;
    case 'bad-coordinate':
    case 'name-taken':
    case 'full':
    case 'udp-blocked':
    case 'objected':
    case 'incompatible':
    case 'implausible':
      // Reported as errors.
      return null;
  }
}

function memberSentence(
  name: string,
  is: Extract<Report, { kind: 'member' }>['is'],
  addressOf: (name: string) => string,
): string | null {
  switch (is) {
    case 'joined':
      return `${name} is up (${addressOf(name)})`;
    case 'suspected':
      return `${name} does not answer`;
    case 'back':
      return `${name} answers again`;
    case 'failed':
      return `${name} is down`;
    case 'left':
      return `${name} has left`;
    case 'updated':
    case 'forgotten':
      return null;
  }
}
