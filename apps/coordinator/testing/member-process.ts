/** Starts a member in a process of its own, and carries its beats to the bus under test. */
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { HEARTBEATS_TOPIC } from '@muster/contracts';
import { TestProcess } from '@muster/testing';
import type { MemoryBus } from './memory-bus.js';

export interface MemberProcessOptions {
  readonly nodeId: string;
  readonly coordinators: readonly string[];
  readonly intervalMs: number;
}

export class MemberProcess extends TestProcess {
  /** The drain requests that the member received, newest last. */
  readonly drainRequests: { readonly isDraining: boolean; readonly reason: string }[] = [];

  constructor(options: MemberProcessOptions, bus: MemoryBus) {
    super(process.execPath, [fileURLToPath(new URL('member-process.mjs', import.meta.url)), JSON.stringify(options)], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    if (this.child.stdout === null) throw new Error('the member has no standard output');
    createInterface({ input: this.child.stdout }).on('line', (line) => {
      const said = JSON.parse(line) as
        | { kind: 'beat'; text: string }
        | { kind: 'drain'; isDraining: boolean; reason: string };
      if (said.kind === 'drain') this.drainRequests.push({ isDraining: said.isDraining, reason: said.reason });
      else
        bus
          .publish(HEARTBEATS_TOPIC.name, [{ key: options.nodeId, value: Buffer.from(said.text) }])
          .catch(() => undefined);
    });
  }

  /** Blocks the member's main loop. */
  block(forMs: number): void {
    this.child.stdin?.write(`block ${forMs}\n`);
  }

  loseBus(): void {
    this.child.stdin?.write('lose-bus\n');
  }

  async end(): Promise<void> {
    await this.kill();
  }
}
