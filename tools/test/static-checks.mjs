/** The checks that run no test: those of the whole repository, and lint and types of each project. */
import { workers } from './jest.mjs';
import { NX, sideBySide } from './run.mjs';

const OXFMT = 'node_modules/oxfmt/bin/oxfmt';
const OXLINT = 'node_modules/oxlint/bin/oxlint';
const TSC = 'node_modules/ts7/bin/tsc --singleThreaded --customConditions null';

const REPOSITORY_CHECKS = {
  'all code has the form that `npm run format` gives': `${OXFMT} --check`,
  'lint of tools and examples': `${OXLINT} --deny-warnings tools examples jest.config.mjs`,
  'dashboards are what their sources say': 'tools/dashboards.mjs --check',
  'docs/reference/configuration.md is up to date': 'tools/config-docs.mjs --check',
  'the reader of beats is what their schema says': 'tools/beat-reader.mjs --check',
  'links in the documents lead somewhere': 'tools/doc-links.mjs',
  'one version in all places': 'tools/release/version.mjs --check',
  'docs/reference/errors.md explains every code': 'tools/error-docs.mjs',
  'mutants apply to the code as it is': 'tools/mutants.mjs --check',
};

/** These parse all code, need `helm`, or start the services. */
const SLOW_REPOSITORY_CHECKS = {
  boundaries: 'tools/check-boundaries.mjs',
  'kubernetes/ is what its sources say': 'tools/kubernetes.mjs --check',
  'docs/api is what the services say': 'tools/api-docs.mjs --check',
  'nothing public is lost since the last release': 'tools/surface/main.mjs',
};

/** One program for all projects reads the types of Node and of the packages once. The page has the browser's globals. */
const ALL_PROJECTS = {
  lint: `${OXLINT} --deny-warnings --report-unused-disable-directives apps libs benchmarks integration-tests`,
  types: `${TSC} -p tsconfig.spec.json`,
  'types of the page': `${TSC} -p apps/dashboard/tsconfig.spec.json`,
};

const COMMANDS = { ...ALL_PROJECTS, ...REPOSITORY_CHECKS, ...SLOW_REPOSITORY_CHECKS };

/** The titles of all checks, the longest first. */
export const CHECKS = Object.keys(COMMANDS);
/** `npm test` runs only the checks that take seconds. The build before it has checked the types of the source. */
export const QUICK_CHECKS = Object.keys(REPOSITORY_CHECKS);

/** @param {import('./run.mjs').Run} run @param {string[]} titles @returns {Promise<void>} */
export const runChecks = (run, titles) =>
  sideBySide(titles, workers('unit'), async (title) => {
    if (run.isInterrupted) return;
    const line = COMMANDS[title];
    run.passed.forget([title]);
    const hasPassed = await run.step(title, {
      args: line.split(' '),
      repeat: `npx node ${line}`,
      output: 'on-failure',
    });
    if (hasPassed) run.passed.remember([title]);
  });

/**
 * The checks of the repository, and lint and types of these projects with Nx's cache.
 * @param {import('./run.mjs').Run} run @param {string[]} names @returns {Promise<void>}
 */
export async function checkProjects(run, names) {
  await runChecks(run, Object.keys({ ...REPOSITORY_CHECKS, ...SLOW_REPOSITORY_CHECKS }));
  run.passed.forget(Object.keys(ALL_PROJECTS));
  const args = [NX, 'run-many', '-t', 'lint', 'typecheck', '--outputStyle=static-failures-only', '-p', names.join()];
  await run.step('lint and types', { args, repeat: 'npm run lint && npm run typecheck' });
}
