/** Each advised command is copied from every receiver's format, and run on a real server as an ordinary login. */
import { COMMANDS } from '@muster/report-texts';
import { testSuites } from '../testing/advice/suite.js';
import { LONG_SUITES, QUICK_SUITES } from '../testing/advice/suites.js';

test('every command that advice may contain is run by a suite', () => {
  const checked = [...QUICK_SUITES, ...LONG_SUITES].flatMap(({ commands }) => commands);
  expect(new Set(checked)).toEqual(new Set(Object.keys(COMMANDS)));
});

testSuites(QUICK_SUITES);
