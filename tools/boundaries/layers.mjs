/** Which project may import which (ADR 014). */

/** From the bottom up. A library lies in `libs/LAYER`, and imports from lower layers. */
export const LAYERS = ['common', 'cores', 'adapters', 'platform', 'features', 'sdk', 'apps'];
/** Beside the layers: it may import any library, and only tests may import it. */
export const TEST_SUPPORT = 'test-support';

/** The only imports within a layer. */
const WITHIN_LAYER = {
  net: ['base'],
  config: ['base', 'net'],
  'raft-group': ['raft'],
  spans: ['counting'],
  history: ['membership'],
  routing: ['membership'],
  discovery: ['membership'],
  membership: ['wording'],
  explain: ['membership', 'wording'],
  consumption: ['wording'],
  upgrade: ['membership', 'problems', 'wording'],
  checks: ['membership'],
  reports: ['counting', 'explain', 'membership'],
  'report-texts': ['counting', 'explain', 'membership', 'reports'],
  charts: ['membership', 'report-texts', 'reports'],
  problems: ['explain', 'membership', 'report-texts', 'reports'],
  'backend-membership': ['cluster-api'],
  sightings: ['evidence', 'explain', 'health-score', 'membership'],
  evidence: ['checks', 'explain', 'failure-detector', 'health-score', 'membership'],
};
/** Further imports within a layer that only tests may make. The charts are tested on the members that `problems` plays. */
const WITHIN_LAYER_IN_TESTS = { problems: ['charts'] };
/** npm packages that a layer may import. Other layers may import any that they declare. */
export const PACKAGES = { common: ['zod', 'yaml', '@exodus/bytes'], cores: [] };

/** `folder` is relative to the root. Benchmarks and integration tests count as test support. */
export function layerOf(folder) {
  const [top, second] = folder.split('/');
  return top === 'libs' ? second : top === 'apps' ? top : TEST_SUPPORT;
}

/** Why `project` must not import `target`; null if it may. */
export function whyForbidden(project, target, { isTest, typeOnly }) {
  if (target.layer === 'apps') return 'nothing imports an app';
  if (target.layer === TEST_SUPPORT)
    return isTest || project.layer === TEST_SUPPORT ? null : 'only tests import test support';
  if (project.layer === TEST_SUPPORT || WITHIN_LAYER[project.shortName]?.includes(target.shortName)) return null;
  if (isTest && WITHIN_LAYER_IN_TESTS[project.shortName]?.includes(target.shortName)) return null;
  if (LAYERS.indexOf(target.layer) >= LAYERS.indexOf(project.layer))
    return `a project in ${project.layer} imports only from lower layers, and that one lies in ${target.layer}`;
  if (project.layer !== 'cores' || isTest) return null;
  if (target.shortName !== 'contracts') return 'a core imports only from the contracts';
  return typeOnly ? null : "a core takes only types from the contracts: write 'import type'";
}
