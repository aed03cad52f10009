/** The HTTP routes between coordinators, without signatures: introductions, nonces and join requests. */
import type { RaftIntroduction, RaftJoin } from '@muster/contracts';
import { RaftUnavailable } from '@muster/raft-group';
import type { RaftGroup } from '@muster/raft-node';
import type { JoinOutcome, PeerClient } from '../platform/ports.js';
import type { JoinRequest, SiteView } from './types.js';

const INTRODUCTION_MS_MAX = 1500;
const JOIN_MS_MAX = 6000;

export class SimulatedPeerClient implements PeerClient {
  constructor(private readonly site: SiteView) {}

  async ask(): ReturnType<PeerClient['ask']> {
    const { world } = this.site;
    const requestedAtMs = world.clock.nowMs();
    const answers = await Promise.all(world.discover(this.site).map((url) => this.introduction(url)));
    const byStore = new Map(answers.filter((answer) => answer !== null).map((answer) => [answer.storeId, answer]));
    return { introductions: [...byStore.values()], problems: new Map(), tookMs: world.clock.nowMs() - requestedAtMs };
  }

  async of(url: string): Promise<RaftIntroduction> {
    const answer = await this.introduction(url);
    if (answer === null) throw new Error('no answer');
    return answer;
  }

  async join(url: string, request: RaftJoin): Promise<JoinOutcome> {
    const { site } = this;
    const unanswered: JoinOutcome = { kind: 'later', reason: `no leader answered at ${url}` };
    const nonce = await askLeader(site, url, (group) => group.joinNonce());
    if (nonce === null) return unanswered;
    site.world.capture({ request, nonce });
    return (await sendJoin(site, url, { request, nonce })) ?? unanswered;
  }

  private introduction(url: string): Promise<RaftIntroduction | null> {
    const { site } = this;
    return site.world.http.request(site, url, INTRODUCTION_MS_MAX, (other) => other.introduceTo(site));
  }
}

export function sendJoin(from: SiteView, url: string, { request, nonce }: JoinRequest): Promise<JoinOutcome | null> {
  return askLeader(from, url, async (group): Promise<JoinOutcome> => {
    try {
      const used = from.fault === 'accepts a nonce twice' ? await group.joinNonce() : nonce;
      return { kind: 'welcome', answer: await group.join(request, used) };
    } catch (error) {
      from.world.monitors.rejected(error);
      return {
        kind: error instanceof RaftUnavailable && error.code === 'refused' ? 'refused' : 'later',
        reason: String(error),
      };
    }
  });
}

/** Any member forwards the request to its leader, once. */
function askLeader<T>(
  from: SiteView,
  url: string,
  serve: (group: RaftGroup) => Promise<T>,
  mayForward = true,
): Promise<T | null> {
  return from.world.http.request<T | null>(from, url, JOIN_MS_MAX, (site) => {
    if (site.group?.isLeader() === true) return serve(site.group);
    const leaderUrl = mayForward ? site.group?.leader()?.httpUrl : undefined;
    return leaderUrl === undefined ? null : askLeader(site, leaderUrl, serve, false);
  });
}
