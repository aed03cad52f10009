/** The names under which other machines may reach this one. */
import { hostname, networkInterfaces } from 'node:os';

export interface Machine {
  readonly hostname: string;
  /** Only IPv4, because a machine may change its IPv6 addresses every day. */
  readonly addresses: readonly string[];
}

export const thisMachine = (): Machine => ({
  hostname: hostname(),
  addresses: Object.values(networkInterfaces())
    .flat()
    .flatMap((found) => (found?.family === 'IPv4' && !found.internal ? found.address : [])),
});
