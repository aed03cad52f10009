/** Which project may import which (ADR 014). */

/** From the bottom up. A library lies in `libs/FLOOR`, and imports from lower floors. */
export const FLOORS = ['ground', 'cores', 'adapters', 'parts', 'features', 'sdk', 'apps'];
/** Beside the floors: it may import any library, and only tests may import it. */
export const TEST_SUPPORT = 'test-support';

/** The only imports within a floor. */
const WITHIN_FLOOR = {
  net: ['base'],
  config: ['base', 'net'],
  'raft-group': ['raft'],
  history: ['membership'],
  checks: ['membership'],
  reports: ['explain', 'membership'],
  problems: ['explain', 'membership', 'reports'],
  'backend-membership': ['cluster-api'],
  sightings: ['evidence', 'explain', 'health-score', 'membership'],
  evidence: ['checks', 'explain', 'failure-detector', 'health-score', 'membership'],
};
/** npm packages that a floor may import. Other floors may import any that they declare. */
export const PACKAGES = { ground: ['zod', 'yaml'], cores: [] };

/** `folder` is relative to the root. Benchmarks and integration tests count as test support. */
export function floorOf(folder) {
  const [top, second] = folder.split('/');
  return top === 'libs' ? second : top === 'apps' ? top : TEST_SUPPORT;
}

/** Why `project` must not import `target`; null if it may. */
export function whyForbidden(project, target, { isTest, typeOnly }) {
  if (target.floor === 'apps') return 'nothing imports an app';
  if (target.floor === TEST_SUPPORT)
    return isTest || project.floor === TEST_SUPPORT ? null : 'only tests import test support';
  if (project.floor === TEST_SUPPORT || WITHIN_FLOOR[project.shortName]?.includes(target.shortName)) return null;
  if (FLOORS.indexOf(target.floor) >= FLOORS.indexOf(project.floor))
    return `a project in ${project.floor} imports only from lower floors, and that one lies in ${target.floor}`;
  if (project.floor !== 'cores' || isTest) return null;
  if (target.shortName !== 'contracts') return 'a core imports only from the contracts';
  return typeOnly ? null : "a core takes only types from the contracts: write 'import type'";
}
