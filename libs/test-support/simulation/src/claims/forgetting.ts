/**
 * A leader that has lost a record may say less. It says "never", "none" or "nothing" only where a leader with all
 * records says the same, and where the world does not contradict it.
 */
import type { Problem } from '@muster/contracts';
import { pick } from '../harm/system.js';
import type { SeededRandom } from '../seeded-random.js';
import {
  drawBystander,
  type Event,
  findInnocentRollback,
  formatDistinct,
  formatEvent,
  formatProblem,
  type Outcome,
  playEvents,
} from './case.js';
import { Forgetful, LAPSES, Witness } from './witness.js';
import type { CreateWorld } from './worlds.js';

const LAPSE_SECONDS = [-60, -20, -6, -2, 6, 30];
const ABSENCE = /(?:[a-z]+ )?\b(?:never|none|nothing)\b(?: [a-z]+){0,3}/gi;
/** An instruction claims nothing, and neither does an admission of what Muster cannot see. */
const NO_CLAIM = /^(?:If|Check|Unknown|Muster cannot)\b/;

const listClaims = ({ title, impact = '', reason, advice }: Problem): string[] =>
  [title, impact, reason, advice]
    .flatMap((text) => text.split(/(?<=\.) /))
    .flatMap((sentence) => (NO_CLAIM.test(sentence) ? [] : (sentence.match(ABSENCE) ?? [])));

export function checkForgetting(seed: number, createWorld: CreateWorld, random: SeededRandom): Outcome {
  const lapse = pick(random, LAPSES);
  const forgetful = new Forgetful(lapse);
  const complete = new Witness(forgetful);
  const world = createWorld(seed, complete);
  const { faulty, caller, unrelated = '' } = world.services;
  const service = pick(random, [faulty ?? caller, caller ?? faulty]) ?? unrelated;
  const events: Event[] = [
    { second: pick(random, LAPSE_SECONDS), text: `${lapse} (${service})`, happen: () => forgetful.forget(service) },
    // The members that a release or a restart replaces take their records with them.
    ...(random.chance(0.5) ? [drawBystander(world, random)] : []),
  ];
  const seconds = playEvents(world, events);

  const backed = new Set(complete.shown.flatMap(listClaims));
  // These lapses leave the baselines whole, and the two leaders may word the same fault differently.
  if (lapse === 'forgotten members' || lapse === 'missed heartbeats') backed.add('usually none');
  const isUntrue = (claim: string): boolean =>
    world.untrue?.test(claim) === true || (claim.includes('never worked') && world.guilty === undefined);
  const findViolation = (problem: Problem): string[] =>
    listClaims(problem)
      .filter((claim) => isUntrue(claim) || !backed.has(claim))
      .map((claim) => `"${claim}" ${isUntrue(claim) ? 'is untrue' : 'lacks a record'}: ${formatProblem(problem)}`);
  const violations = [
    ...forgetful.shown.flatMap(findViolation).slice(0, 1),
    ...findInnocentRollback(forgetful.shown, world),
  ];
  const told = events.map(formatEvent).join(' and ');
  return {
    kind: world.kind,
    violations: violations.map((text) => `with ${told}, ${text}`),
    counted: [],
    seconds,
    trace: () => [
      ...world.description,
      `With ${told}:`,
      ...formatDistinct(forgetful.shown),
      'With all records:',
      ...formatDistinct(complete.shown),
    ],
  };
}
