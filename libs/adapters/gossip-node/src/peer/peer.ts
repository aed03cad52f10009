/** A peer: a standalone member that watches all others and reports its view over HTTP. */
import type { Address } from '@muster/gossip';
import { GossipNode, type NodeMember } from '../gossip-node.js';
import { type ErrorKind, ERROR_TEXTS } from '../errors.js';
import { formatAddress } from '../wire/ip.js';
import type { Tags } from '../wire/tags.js';
import { peerHttp } from './http.js';
import { PID_TAG, sentenceOf, statusOf } from './status.js';

export interface PeerOptions {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly advertiseHost: string | null;
  readonly seeds: readonly Address[];
  readonly tags: Tags;
  readonly keys: readonly string[];
  /** Every other peer is checked once within this time. */
  readonly checkMs: number;
  /** A peer that does not answer for so long is down. */
  readonly downMs: number;
}

/** Logs an event. `what` is machine-readable: `started`, or the kind of report or error. */
export type Say = (what: string, sentence: string) => void;

export interface Peer {
  readonly url: string;
  leave(): Promise<void>;
}

/** Time between attempts to reach a lost peer. Milliseconds. */
const RECONNECT_MS = 2000;

/** Rejects when the port is taken, or an option is invalid (`RangeError`). */
export async function startPeer(options: PeerOptions, say: Say): Promise<Peer> {
  const { seeds, checkMs, downMs, tags, ...others } = options;
  const startedMs = performance.now();
  const http = peerHttp(() =>
    statusOf(node.members(), process.pid, { ms: performance.now(), unixMs: Date.now(), startedMs }),
  );
  const node: GossipNode = await GossipNode.start({
    ...others,
    tags: { ...tags, [PID_TAG]: String(process.pid) },
    http,
    probeRoundMs: checkMs,
    silenceMs: downMs,
    reconnectIntervalMs: RECONNECT_MS,
    onReport: (report) => {
      const sentence = sentenceOf(report, (name) => whereIs(node.member(name)));
      if (sentence !== null) say(report.kind === 'member' ? report.is : report.kind, sentence);
    },
    onError: (kind, from, reason) => say(kind, errorSentence(kind, from, reason)),
  });
  const url = `http://${formatAddress(node.address)}`;
  say('started', `${options.name} runs as pid ${process.pid}: ${url}/status`);
  if (seeds.length > 0) node.join(seeds);
  return {
    url,
    async leave() {
      await node.leave();
      http.closeAllConnections();
    },
  };
}

const whereIs = (member: NodeMember | null): string => (member === null ? 'nowhere' : formatAddress(member.address));

const errorSentence = (kind: ErrorKind, from: string, reason: string): string =>
  kind === 'unreachable'
    ? `nobody answers at ${from} (${reason}); trying again until somebody does`
    : `${ERROR_TEXTS[kind]} (${from}): ${reason}`;
