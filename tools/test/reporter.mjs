/**
 * A jest reporter that writes each spec's counts, failed and skipped tests and time to `MUSTER_TEST_RESULT`, for `results.mjs`.
 * With `MUSTER_TEST_PROGRESS` it stands in for jest's own: it prints failures, and now and then how far the run is.
 */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';

const PROGRESS_EVERY_MS = 10_000;

export default class ResultReporter {
  #shownMs = performance.now();

  constructor(globalConfig) {
    this.rootDir = globalConfig.rootDir;
  }

  onTestResult(_test, { testFilePath, failureMessage, console: logged = [] }, all) {
    const label = process.env.MUSTER_TEST_PROGRESS;
    if (label === undefined) return;
    if (failureMessage) {
      const printed = logged.map(({ message }) => `  ${message}\n`).join('');
      console.log(`\nFAIL ${relative(this.rootDir, testFilePath)}\n${printed}${failureMessage}`);
    }
    if (performance.now() - this.#shownMs < PROGRESS_EVERY_MS) return;
    this.#shownMs = performance.now();
    console.log(`  ${label}: ${all.testResults.length} of ${all.numTotalTestSuites} files`);
  }

  onRunComplete(_contexts, { testResults }) {
    const results = testResults.map((spec) => ({
      file: relative(this.rootDir, spec.testFilePath),
      runtimeMs: spec.perfStats.runtime,
      passed: spec.numPassingTests,
      // An error outside the tests counts as one failure.
      failed: spec.numFailingTests + (spec.testExecError ? 1 : 0),
      failures: spec.testResults
        .filter(({ status }) => status === 'failed')
        .map(({ fullName, failureMessages: [message = ''] }) => `${fullName}: ${message.split(/\n\s+at /)[0]}`),
      skipped: spec.testResults
        .filter(({ status }) => status !== 'passed' && status !== 'failed')
        .map((test) => test.ancestorTitles.join(' › ') || test.title),
    }));
    const file = process.env.MUSTER_TEST_RESULT;
    mkdirSync(dirname(file), { recursive: true });
    // The runner may read the folder while another call of jest writes to it.
    writeFileSync(`${file}.new`, JSON.stringify(results));
    renameSync(`${file}.new`, file);
  }
}
