/** Rounds of gossip: news goes to a few members at random, at once when it is the first for a while. */
import { isLive } from './members.js';
import type { Message, News } from './message.js';
import { retransmits } from './options.js';
import type { State } from './state.js';

/** What comes within this time travels together. */
const TOGETHER_MS = 5;
/** The dead are told for so long: one that is not dead learns of it, and objects. */
const TELL_DEAD_MS = 30_000;
/** Of a ping or an answer, without the news that travels with it. Bytes. */
const PROBE_BYTES = 200;

/** News replaces older news of the same node and `topic`. */
export function spread(state: State, news: News, nowMs: number, topic: 'node' | 'successor' = 'node'): void {
  if (news.kind === 'event' || news.kind === 'query') {
    state.userNews.add(String(state.nextSeq()), news);
  } else {
    // An intent and what came of it are told side by side.
    state.news.add(`${news.kind === 'joins' || news.kind === 'leaves' ? 'intent' : topic} ${news.node}`, news);
  }
  if (state.isGossipDue) return;
  state.isGossipDue = true;
  const atMs = Math.max(nowMs + TOGETHER_MS, state.toldAtMs + state.settings.gossipIntervalMs);
  state.agenda.add(atMs, { kind: 'gossip' });
}

export function gossipRound(state: State, nowMs: number): void {
  const { members, settings } = state;
  state.isGossipDue = false;
  state.toldAtMs = nowMs;
  const timesMax = retransmits(settings, state.clusterSize);
  const targets = members.pick(
    settings.fanout,
    (member) => isLive(member) || (member.condition === 'dead' && nowMs - member.sinceMs < TELL_DEAD_MS),
  );
  for (const target of targets) {
    const news = state.takeNews(settings.packetBytesMax, timesMax);
    if (news.length === 0) break;
    state.send(target, news);
  }
  if (targets.length === 0 || state.news.size + state.userNews.size === 0) return;
  state.isGossipDue = true;
  state.agenda.add(nowMs + settings.gossipIntervalMs, { kind: 'gossip' });
}

/** A message that is sent anyway, with news in the room that it leaves. */
export function withNews(state: State, ...messages: Message[]): Message[] {
  const { settings, clusterSize } = state;
  return [...messages, ...state.takeNews(settings.packetBytesMax - PROBE_BYTES, retransmits(settings, clusterSize))];
}
