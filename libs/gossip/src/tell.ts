/** Gossip rounds: news goes to a few random members. After a quiet period, the first round starts at once. */
import { isLive } from './members.js';
import type { Message, News } from './message.js';
import { retransmits } from './options.js';
import type { State } from './state.js';

/** News that arrives within this time is batched. */
const TOGETHER_MS = 5;
/** Dead members still get gossip for this long, so that one wrongly declared dead can refute. */
const TELL_DEAD_MS = 30_000;
/** Space reserved for a ping or ack, without piggybacked news. */
const PROBE_BYTES = 200;

/** News replaces older news of the same node and `topic`. */
export function spread(state: State, news: News, nowMs: number, topic: 'node' | 'successor' = 'node'): void {
  if (news.kind === 'event' || news.kind === 'query') {
    state.userNews.add(String(state.nextSeq()), news);
  } else {
    // Intents have their own key, so the resulting state change does not replace them.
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

/** Piggybacks news on messages that are sent anyway. */
export function withNews(state: State, ...messages: Message[]): Message[] {
  const { settings, clusterSize } = state;
  return [...messages, ...state.takeNews(settings.packetBytesMax - PROBE_BYTES, retransmits(settings, clusterSize))];
}
