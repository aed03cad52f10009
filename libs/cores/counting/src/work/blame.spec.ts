import { createPlainSight } from '../../testing/plain-sight.js';
import { CountedTarget } from '../calls/counted-target.js';
import type { Failure } from '../failure.js';
import { findOrigin } from './blame.js';
import { CountedWork } from './counted-work.js';

const REFUSED: Failure = { class: 'connect', code: 'ECONNREFUSED' };
const STATUS_503: Failure = { class: 'other', code: '503' };
const ERROR: Failure = { class: 'other', code: '500' };
const BUG: Failure = { class: 'bug', code: '500' };

/** Returns whether work that fails after one failed call has that call's target blamed. */
function isCallBlamed(ofCall: Failure, ofWork: Failure, isOptional = false): boolean {
  const target = new CountedTarget('http', 'prices:80', false, createPlainSight().errors);
  const work = new CountedWork(0);
  work.use(target)!.failure = ofCall;
  return findOrigin(work, ofWork, {}, () => isOptional, 10)?.target === target;
}

test('a failed call explains a failure, unless such work is known to succeed without its target', () => {
  expect(isCallBlamed(REFUSED, ERROR)).toBe(true);
  expect(isCallBlamed(REFUSED, ERROR, true)).toBe(false);
});

test('a failed call explains a bug only if it got an error status, whose body the program may have read', () => {
  expect(isCallBlamed(STATUS_503, BUG)).toBe(true);
  expect(isCallBlamed(REFUSED, BUG)).toBe(false);
});
