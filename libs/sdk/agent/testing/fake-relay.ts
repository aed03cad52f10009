/** Fakes a gateway that relays lanes. It answers as the coordinator that a request names, and records what it gets. */
import type { AgentMessage, Beat, CoordinatorMessage, LaneRequest } from '@muster/contracts';
import { Inbox } from '@muster/testing';

export class FakeRelay {
  readonly beats: Beat[] = [];
  /** Holds the messages for the next answer. */
  readonly waiting: CoordinatorMessage[] = [];
  /** Any other status is answered with a page, as a proxy does. */
  status = 200;

  private constructor(readonly inbox: Inbox) {}

  static async start(): Promise<FakeRelay> {
    const relay = new FakeRelay(await Inbox.open());
    relay.inbox.answer = (response, { path, text }) => {
      if (relay.status !== 200) return response.writeHead(relay.status).end('<html></html>');
      const view = { servedBy: 'c1', relays: true, coordinators: [{ nodeId: 'c1', httpUrl: relay.inbox.url }] };
      if (text === '') return response.end(JSON.stringify(view));
      return response.end(
        JSON.stringify({ messages: relay.answer(path.split('/')[3] ?? '', JSON.parse(text) as LaneRequest) }),
      );
    };
    return relay;
  }

  urlOf(coordinatorId: string): string {
    return `${this.inbox.url}/cluster/via/${coordinatorId}/`;
  }

  private answer(coordinatorId: string, { nodeId, isFirst, messages }: LaneRequest): CoordinatorMessage[] {
    const beats = (messages as AgentMessage[]).flatMap((message) => (message.kind === 'beat' ? message.beat : []));
    this.beats.push(...beats);
    const result = { nodeId, outcome: 'accepted', knownIncarnation: null } as const;
    return [
      ...(isFirst ? [{ v: 1, kind: 'welcome', coordinatorId, knownIncarnation: null } as const] : []),
      ...this.waiting.splice(0),
      ...beats.map(({ seq }) => ({ v: 1, kind: 'heard', seq, result }) as const),
    ];
  }
}
