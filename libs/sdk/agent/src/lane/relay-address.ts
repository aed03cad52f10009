/** Builds and reads the base URLs under which a gateway relays requests to one coordinator. This file is pure. */
import type { ViaPath, ViaTag } from '@muster/contracts';

/** These values are repeated here, because loading the contracts would cost the engine's thread memory. */
const VIA_PATH: ViaPath = '/cluster/via';
export const VIA_TAG: ViaTag = 'muster-via';

const RELAYED = new RegExp(`^(.+)${VIA_PATH}/([^/]+)/$`);

/** `gateway` is a base URL, which ends with a slash, and so is the result. */
export const relayAddress = (gateway: string, coordinatorId: string): string =>
  new URL(`.${VIA_PATH}/${encodeURIComponent(coordinatorId)}/`, gateway).href;

export interface Relay {
  /** This is the gateway's base URL, without any user or password. */
  readonly gateway: string;
  readonly coordinatorId: string;
}

/** Returns null for the address of a coordinator itself. */
export function relayIn(url: string): Relay | null {
  const { origin, pathname } = new URL(url);
  const [, gateway, coordinatorId] = RELAYED.exec(origin + pathname) ?? [];
  return gateway === undefined || coordinatorId === undefined ? null : { gateway: `${gateway}/`, coordinatorId };
}

export const isRelayed = (url: string): boolean => relayIn(url) !== null;
