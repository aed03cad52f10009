/** Generates the sequence of a seed, plays it, and checks the properties. The same seed is the same run. */
import type { SeedResult, SeedRun } from '../seeds-command.js';
import { StateHash } from '../state-hash.js';
import { generateSequence } from './generate.js';
import { playSequence, type Run } from './play.js';
import { findViolations, PROPERTIES, type Property, type Violation } from './properties.js';
import { shrinkSequence } from './shrink.js';
import { formatRun } from './trace.js';

export function simulateSequence({ seed, isTraced }: Pick<SeedRun, 'seed' | 'isTraced'>): SeedResult {
  const run = playSequence(generateSequence(seed));
  const violations = findViolations(run);
  const broken = PROPERTIES.filter((property) => violations.some((violation) => violation.property === property));
  const heard = run.receivers.flatMap((receiver) => receiver.heard);
  return {
    seed,
    minutes: (run.problems.length - 1) / 60,
    hash: new StateHash().text(JSON.stringify(heard)).uint32().toString(16),
    violations: violations.map(formatViolation),
    rerun: `npm run simulate -- sequences --seed ${seed} --trace`,
    counts: {
      steps: run.sequence.steps.length,
      pages: heard.filter(({ isPage }) => isPage).length,
      ...Object.fromEntries(PROPERTIES.map((property) => [`break "${property}"`, Number(broken.includes(property))])),
    },
    ...(isTraced && {
      trace: broken.length === 0 ? formatRun(run) : broken.flatMap((property) => traceShrunk(run, property)),
    }),
  };
}

export const formatViolation = ({ property, text }: Violation): string => `${property}: ${text}`;

function traceShrunk({ sequence }: Run, property: Property): string[] {
  const run = playSequence(shrinkSequence(sequence, property));
  const violations = findViolations(run).filter((violation) => violation.property === property);
  return ['', `Seed ${sequence.seed}, shrunk:`, ...violations.map(formatViolation), ...formatRun(run)];
}
