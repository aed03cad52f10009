/** The checks that run no test: those of the whole repository, and lint and types of each project. */
import { NX } from './run.mjs';

const OXFMT = 'node_modules/oxfmt/bin/oxfmt';
const OXLINT = 'node_modules/oxlint/bin/oxlint';
const TSC = 'node_modules/ts7/bin/tsc --singleThreaded --customConditions null';

const REPOSITORY_CHECKS = {
  boundaries: 'tools/check-boundaries.mjs',
  'all code has the form that `npm run format` gives': `${OXFMT} --check`,
  'lint of tools and examples': `${OXLINT} --deny-warnings tools examples jest.config.mjs`,
  'dashboards are what their sources say': 'tools/dashboards.mjs --check',
  'kubernetes/ is what its sources say': 'tools/kubernetes.mjs --check',
  'docs/reference/configuration.md is up to date': 'tools/config-docs.mjs --check',
  'the reader of beats is what their schema says': 'tools/beat-reader.mjs --check',
  'docs/api is what the services say': 'tools/api-docs.mjs --check',
  'links in the documents lead somewhere': 'tools/doc-links.mjs',
  'one version in all places': 'tools/release/version.mjs --check',
  'docs/reference/errors.md explains every code': 'tools/error-docs.mjs',
  'nothing public is lost since the releases': 'tools/surface/main.mjs',
  'mutants apply to the code as it is': 'tools/mutants.mjs --check',
};

/** One program for all projects reads the types of Node and of the packages once. The page has the browser's globals. */
const ALL_PROJECTS = {
  lint: `${OXLINT} --deny-warnings --report-unused-disable-directives apps libs benchmarks integration-tests`,
  types: `${TSC} -p tsconfig.spec.json`,
  'types of the page': `${TSC} -p apps/dashboard/tsconfig.spec.json`,
};

async function runEach(run, checks) {
  for (const [title, line] of Object.entries(checks))
    await run.step(title, { args: line.split(' '), repeat: `npx node ${line}` });
}

/** @param {import('./run.mjs').Run} run */
export const checkRepository = (run) => runEach(run, REPOSITORY_CHECKS);

/**
 * @param {import('./run.mjs').Run} run
 * @param {string[]} [names] These projects, with Nx's cache. Default: all, without it.
 */
export function lintAndTypes(run, names) {
  if (names === undefined) return runEach(run, ALL_PROJECTS);
  const args = [NX, 'run-many', '-t', 'lint', 'typecheck', '--outputStyle=static-failures-only', '-p', names.join()];
  return run.step('lint and types', { args, repeat: 'npm run lint && npm run typecheck' });
}
