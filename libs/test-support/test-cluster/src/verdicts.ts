/** Records changes in a gateway's live view. That view decides routing, so detection times are measured there. */
import { isLive, type MemberStatusView, type Reason, type WatchMessage, watchMessageSchema } from '@muster/contracts';

export interface Turn {
  readonly nodeId: string;
  readonly status: MemberStatusView['status'];
  readonly reason: string;
  readonly reasonFacts?: Reason | undefined;
  /** True when it gets new requests. */
  readonly isServing: boolean;
  /** When it arrived here, by `performance.now()`. */
  readonly atMs: number;
}

const isServing = ({ status, marks }: MemberStatusView): boolean =>
  (status === 'HEALTHY' || status === 'DEGRADED' || status === 'JOINING') && marks.length === 0;

export class Verdicts {
  private readonly members = new Map<string, MemberStatusView>();
  private readonly turns: Turn[] = [];
  private readonly waiting = new Set<() => void>();
  private readonly stopping = new AbortController();
  private readonly expected = new Set<string>();
  private brakes = 0;

  /** Follows the gateway's stream until `stop`. If the stream breaks, waiting callers time out. */
  follow(url: string): void {
    void this.read(`${url}/cluster/watch`).catch(() => undefined);
  }

  stop(): void {
    this.stopping.abort();
  }

  /** Excludes the node from `wrong`. */
  expect(nodeId: string): void {
    this.expected.add(nodeId);
  }

  /** Verdicts about nodes without an injected fault. */
  wrong(): readonly Turn[] {
    return this.turns.filter(
      (turn) => !this.expected.has(turn.nodeId) && (turn.status === 'SUSPECT' || !isLive(turn.status)),
    );
  }

  /** How often a brake engaged, which a benchmark that harms a few at a time should not see. */
  get brakeCount(): number {
    return this.brakes;
  }

  /** The node's first DOWN at or after `sinceMs`. Rejects on timeout. */
  async down(nodeId: string, sinceMs: number, timeoutMs: number): Promise<Turn> {
    return this.until(
      `${nodeId} DOWN`,
      () => this.turnsOf(nodeId, sinceMs).find(({ status }) => status === 'DOWN'),
      timeoutMs,
    );
  }

  /** The node's first change at or after `sinceMs` that matches `isServing`. Rejects on timeout. */
  async serving(nodeId: string, isServing: boolean, sinceMs: number, timeoutMs: number): Promise<Turn> {
    return this.until(
      `${nodeId} ${isServing ? 'with' : 'without'} traffic`,
      () => this.turnsOf(nodeId, sinceMs).find((turn) => turn.isServing === isServing),
      timeoutMs,
    );
  }

  /** The node's changes since `sinceMs`. */
  turnsOf(nodeId: string, sinceMs: number): readonly Turn[] {
    return this.turns.filter((turn) => turn.nodeId === nodeId && turn.atMs >= sinceMs);
  }

  async untilHealthy(nodeIds: readonly string[], timeoutMs: number): Promise<void> {
    const isWell = (nodeId: string): boolean => {
      const member = this.members.get(nodeId);
      return member?.status === 'HEALTHY' && member.marks.length === 0;
    };
    await this.until(`HEALTHY: ${nodeIds.join(', ')}`, () => (nodeIds.every(isWell) ? true : undefined), timeoutMs);
  }

  private async until<T>(what: string, probe: () => T | undefined, timeoutMs: number): Promise<T> {
    const deadlineMs = performance.now() + timeoutMs;
    for (;;) {
      const found = probe();
      if (found !== undefined) return found;
      const leftMs = deadlineMs - performance.now();
      if (leftMs <= 0) throw new Error(`not seen within ${timeoutMs} ms: ${what}; now: ${this.describe()}`);
      await new Promise<void>((resolve) => {
        const timer = setTimeout(wake, leftMs);
        const { waiting } = this;
        waiting.add(wake);
        function wake(): void {
          clearTimeout(timer);
          waiting.delete(wake);
          resolve();
        }
      });
    }
  }

  private describe(): string {
    const odd = [...this.members.values()].filter((member) => member.status !== 'HEALTHY' || member.marks.length > 0);
    return odd.length === 0
      ? `${this.members.size} members, all HEALTHY`
      : odd
          .slice(-8)
          .map(({ nodeId, status, marks, reason }) => `${nodeId} ${status} ${marks.join('+')} (${reason})`)
          .join(', ');
  }

  private async read(url: string): Promise<void> {
    const answer = await fetch(url, { signal: this.stopping.signal });
    const decoder = new TextDecoder();
    let text = '';
    for await (const chunk of answer.body ?? []) {
      text += decoder.decode(chunk as Uint8Array, { stream: true });
      const parts = text.split('\n\n');
      text = parts.pop() ?? '';
      for (const part of parts) this.takeFrame(part);
    }
  }

  private takeFrame(frame: string): void {
    const data = frame.split('\n').find((line) => line.startsWith('data:'));
    if (data === undefined) return;
    this.take(watchMessageSchema.parse(JSON.parse(data.slice(5))), performance.now());
    for (const wake of this.waiting) wake();
  }

  private changed(member: MemberStatusView, atMs: number): void {
    const { nodeId, status, reason, reasonFacts } = member;
    this.members.set(nodeId, member);
    this.turns.push({ nodeId, status, reason, reasonFacts, isServing: isServing(member), atMs });
  }

  private take(message: WatchMessage, atMs: number): void {
    switch (message.kind) {
      case 'snapshot':
        // A gateway that changes to another coordinator sends what it has missed as a snapshot.
        for (const member of Object.values(message.status.membership)) {
          const before = this.members.get(member.nodeId) ?? member;
          if (before.status !== member.status) this.changed(member, atMs);
          else this.members.set(member.nodeId, member);
        }
        return;
      case 'member':
        return this.changed(message.member, atMs);
      case 'brakes':
        this.brakes += message.brakes.length > 0 ? 1 : 0;
        return;
      case 'removed':
        this.members.delete(message.nodeId);
        return;
      case 'pulse':
        return;
    }
  }
}
