/** The gateways as they are registered at the shared backend. */
import type { BackendView } from '@muster/backend-membership';
import { messageOf } from '@muster/base';
import type { SharedStore } from '@muster/shared-store';
import type { BackendCheck, Fleet, FleetNode } from '../view/fleet.js';

export class BackendFleet implements Fleet {
  readonly type: SharedStore['kind'];

  constructor(
    private readonly view: BackendView,
    private readonly store: SharedStore,
    readonly isEnabled: boolean,
  ) {
    this.type = store.kind;
  }

  nodes(): readonly FleetNode[] {
    const staleMs = this.view.backend().ageMs;
    return this.view.gateways().map(({ nodeId, silentMs, isActive, facts: { url, startedUnixMs } }) => ({
      nodeId,
      url,
      isActive,
      silentMs: Math.max(0, silentMs - staleMs),
      staleMs,
      startedUnixMs,
    }));
  }

  fault(): string | null {
    return this.view.fault === '' ? null : this.view.fault;
  }

  async check(): Promise<BackendCheck> {
    const { place: host } = this.store;
    // The cached list may be one heartbeat interval old.
    await this.view.readGateways();
    const startMs = performance.now();
    try {
      await this.store.ping();
      return { isConnected: true, host, latencyMs: Math.round(performance.now() - startMs), error: null };
    } catch (error) {
      return {
        isConnected: false,
        host,
        latencyMs: null,
        error: messageOf(error),
      };
    }
  }
}
