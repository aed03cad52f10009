/** Metrics of direct lanes, prefixed with the name of the service. */
import { Counter, Gauge, type Registry } from 'prom-client';
import { CUT_REASONS } from './lane.js';

/** An agent tries again every 5 s at the latest. */
const REFUSED_FOR_MS = 15_000;
const REFUSED_ADDRESSES_MAX = 20;
const TOKEN_CODES = ['UNAUTHENTICATED', 'FORBIDDEN'];

export class LaneMetrics {
  private readonly messages: Counter<'kind' | 'direction'>;
  private readonly refused: Counter<'code'>;
  private readonly cut: Counter<'reason'>;
  /** When each address was last refused for its token, the latest last. Monotonic. */
  private readonly refusedAtMs = new Map<string, number>();

  constructor(service: 'coordinator' | 'gateway', registry: Registry) {
    const registers = [registry];
    this.messages = new Counter({
      name: `${service}_lane_messages_total`,
      help: 'Messages on direct lanes, by kind and direction.',
      labelNames: ['kind', 'direction'],
      registers,
    });
    this.refused = new Counter({
      name: `${service}_lanes_refused_total`,
      help: 'Direct lanes that were not opened, by the code of the answer.',
      labelNames: ['code'],
      registers,
    });
    const { refusedAtMs } = this;
    new Gauge({
      name: `${service}_agent_refused`,
      help: `1 for each address from which an agent with a wrong or missing token keeps trying; at most ${REFUSED_ADDRESSES_MAX}.`,
      labelNames: ['address'],
      registers,
      collect() {
        this.reset();
        for (const [address, atMs] of refusedAtMs)
          if (performance.now() - atMs < REFUSED_FOR_MS) this.set({ address }, 1);
      },
    });
    this.cut = new Counter({
      name: `${service}_lanes_cut_total`,
      help: `Direct lanes that this ${service} ended, by reason.`,
      labelNames: ['reason'],
      registers,
    });
    for (const reason of CUT_REASONS) this.cut.inc({ reason }, 0);
    for (const code of [...TOKEN_CODES, 'LANE_PROTOCOL', 'LANES_EXHAUSTED']) this.refused.inc({ code }, 0);
  }

  laneMessage(kind: string, direction: 'received' | 'sent'): void {
    this.messages.inc({ kind, direction });
  }

  laneRefused(code: string, address?: string): void {
    this.refused.inc({ code });
    if (address === undefined || !TOKEN_CODES.includes(code)) return;
    const plain = address.replace(/^::ffff:/, '');
    this.refusedAtMs.delete(plain);
    this.refusedAtMs.set(plain, performance.now());
    const [oldest = plain] = this.refusedAtMs.keys();
    if (this.refusedAtMs.size > REFUSED_ADDRESSES_MAX) this.refusedAtMs.delete(oldest);
  }

  /** This side closed a lane. */
  laneCut(reason: string): void {
    this.cut.inc({ reason });
  }
}
