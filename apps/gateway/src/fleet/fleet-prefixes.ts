/** The paths of the fleet API. */

export const FLEET_PATHS: readonly string[] = ['api/cluster', 'api/fleet/cluster'];
