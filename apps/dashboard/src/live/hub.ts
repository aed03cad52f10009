/** Shares one stream among tabs. A tab that joins later first gets a snapshot. */
import { GatewayStream } from './gateway-stream.js';
import type { Link, ToTab } from './link.js';
import { View } from './view.js';

export type Tab = (message: ToTab) => void;

export class Hub {
  private readonly tabs = new Set<Tab>();
  private view = new View();
  private link: Link = { state: 'opening' };
  private receivedMs = 0;
  private readonly stream = new GatewayStream({
    onMessage: (message) => {
      this.view.take(message);
      this.receivedMs = performance.now();
      this.broadcast({ kind: 'message', message, quietMs: 0 });
    },
    onLink: (link) => {
      this.link = link;
      // Clear the data on sign-out, so that tabs that join later do not get it.
      if (link.state === 'signed-out') this.view = new View();
      this.broadcast({ kind: 'link', link });
    },
  });

  add(tab: Tab): void {
    if (this.view.isKnown)
      tab({
        kind: 'message',
        message: { kind: 'snapshot', status: this.view.status() },
        quietMs: performance.now() - this.receivedMs,
      });
    tab({ kind: 'link', link: this.link });
    this.tabs.add(tab);
    this.stream.open();
  }

  remove(tab: Tab): void {
    this.tabs.delete(tab);
    if (this.tabs.size > 0) return;
    this.stream.close();
    this.view = new View();
    this.link = { state: 'opening' };
  }

  /** Forgets what the last user was sent, and reconnects. */
  again(): void {
    this.view = new View();
    this.broadcast({ kind: 'forget' });
    this.stream.again();
  }

  private broadcast(message: ToTab): void {
    for (const tab of this.tabs) tab(message);
  }
}
