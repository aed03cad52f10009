/** Serves the membership as a coordinator or gateway does at `/cluster/watch?detail=brief`. */
import type { IncomingHttpHeaders, ServerResponse } from 'node:http';
import type { BriefMember, BriefMessage } from '@muster/contracts';
import { TestServer } from './servers.js';

const PULSE_MS = 100;

export function memberAt(httpUrl: string | null, facts: Partial<BriefMember> = {}): BriefMember {
  return {
    nodeId: 'billing-1',
    incarnation: 1,
    status: 'HEALTHY',
    reason: 'it beats',
    service: 'billing',
    zone: 'default',
    tags: {},
    resources: { cores: 1, memoryBytes: 1e9 },
    httpUrl,
    probeUrl: null,
    marks: [],
    changedAtUnixMs: 1,
    index: 1,
    term: 1,
    healthScore: 100,
    lastHeartbeatTime: '2026-01-01T00:00:00.000Z',
    worst: null,
    ...facts,
  };
}

export class FakeWatchServer {
  readonly asked: { readonly url: string; readonly headers: IncomingHttpHeaders }[] = [];
  hasQuorum = true;
  index = 10;
  /** Answers that instead of a stream. */
  refusal: { readonly status: number; readonly body: string } | null = null;
  private members: readonly BriefMember[] = [];
  private readonly readers = new Set<ServerResponse>();
  private server: TestServer | null = null;
  private pulses: ReturnType<typeof setInterval> | undefined;

  static async start(members: readonly BriefMember[] = [], port?: number): Promise<FakeWatchServer> {
    const watchServer = new FakeWatchServer();
    watchServer.members = members;
    watchServer.server = await TestServer.start(({ url = '', headers }, response) => {
      watchServer.asked.push({ url, headers });
      watchServer.answer(response);
    }, port);
    watchServer.pulses = setInterval(() => watchServer.pulse(), PULSE_MS);
    return watchServer;
  }

  get url(): string {
    return this.server?.url ?? '';
  }

  get port(): number {
    return this.server?.port ?? 0;
  }

  get readerCount(): number {
    return this.readers.size;
  }

  /** Reports each given member as changed, and all others as removed. */
  set(members: readonly BriefMember[]): void {
    const gone = this.members.filter(({ nodeId }) => !members.some((member) => member.nodeId === nodeId));
    this.members = members;
    this.index += 1;
    const at = { index: this.index, term: 1 };
    for (const { nodeId } of gone) this.say({ kind: 'removed', ...at, nodeId });
    for (const member of members) this.say({ kind: 'member', ...at, from: null, member });
  }

  say(message: BriefMessage): void {
    for (const reader of this.readers) reader.write(`event: ${message.kind}\ndata: ${JSON.stringify(message)}\n\n`);
  }

  async close(): Promise<void> {
    clearInterval(this.pulses);
    await this.server?.close();
  }

  private pulse(): void {
    const { hasQuorum, index } = this;
    this.say({ kind: 'pulse', hasQuorum, leaderId: null, index, term: 1, ageMs: 0, scores: [] });
  }

  private answer(response: ServerResponse): void {
    if (this.refusal !== null) {
      response.writeHead(this.refusal.status, { 'content-type': 'application/json' }).end(this.refusal.body);
      return;
    }
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    this.readers.add(response);
    response.on('close', () => this.readers.delete(response));
    const status = {
      cluster: 'test',
      totalNodes: this.members.length,
      healthyNodes: this.members.length,
      hasQuorum: this.hasQuorum,
      leaderId: null,
      index: this.index,
      term: 1,
      ageMs: 0,
      brakes: [],
      membership: Object.fromEntries(this.members.map((member) => [member.nodeId, member])),
    };
    response.write(`event: snapshot\ndata: ${JSON.stringify({ kind: 'snapshot', status })}\n\n`);
  }
}
