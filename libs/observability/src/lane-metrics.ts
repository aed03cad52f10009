/** Metrics of direct lanes, prefixed with the name of the service. */
import { Counter, type Registry } from 'prom-client';

export class LaneMetrics {
  private readonly messages: Counter<'kind' | 'direction'>;
  private readonly refused: Counter<'code'>;
  private readonly cut: Counter<'reason'>;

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
    this.cut = new Counter({
      name: `${service}_lanes_cut_total`,
      help: `Direct lanes that this ${service} ended, by reason.`,
      labelNames: ['reason'],
      registers,
    });
  }

  laneMessage(kind: string, direction: 'received' | 'sent'): void {
    this.messages.inc({ kind, direction });
  }

  laneRefused(code: string): void {
    this.refused.inc({ code });
  }

  /** We ended a lane ourselves. */
  laneCut(reason: string): void {
    this.cut.inc({ reason });
  }
}
