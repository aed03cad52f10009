/**
 * For each server and queue, the agent counts each way in which work ends as a real client sees it.
 * @minutes 8
 */
import { brokerFixture, expectCountsOfCaller, SUBJECTS } from './callers/judge.js';
import { PACKAGES_OF_SUBJECTS as packages } from './callers/packages.js';
import { contractFixture } from './harness.js';
import { INSTALL_MS, installed } from './packages.js';

const run = contractFixture();
const brokerOf = brokerFixture();

beforeAll(() => installed(packages), INSTALL_MS);

test.each(SUBJECTS)(
  '$title is counted as its caller sees it',
  async (subject) => {
    const broker = subject.broker && (await brokerOf(subject.broker));
    await expectCountsOfCaller((program) => run({ ...program, packages }), subject, broker);
  },
  300_000,
);
