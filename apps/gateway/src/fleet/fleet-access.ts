/** The paths of the fleet API, and which of them are public. Pure. */

export const FLEET_PATHS: readonly string[] = ['api/cluster', 'api/fleet/cluster'];

/** For load balancers, and for other gateways. */
const OPEN = ['health', 'sync/:probe'];

export const isOfFleet = (route: string): boolean => FLEET_PATHS.some((path) => route.startsWith(`/${path}/`));

export const isOpenOfFleet = (route: string): boolean =>
  FLEET_PATHS.some((path) => OPEN.some((name) => route === `/${path}/${name}`));
