/** Continues `advice.io.spec.ts` with the servers that start slowly, or that CI does not have. */
import { testSuites } from '../testing/advice/suite.js';
import { LONG_SUITES } from '../testing/advice/suites.js';

testSuites(LONG_SUITES);
