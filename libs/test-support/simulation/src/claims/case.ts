/** Draws the bystander of a case, and plays events in the order of their times. */
import type { Problem } from '@muster/contracts';
import { pick } from '../harm/system.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from './worlds.js';

export interface Event {
  /** It counts from the start of the fault. */
  readonly second: number;
  readonly text: string;
  readonly happen: (world: World) => void;
}

export interface Outcome {
  readonly kind: string;
  readonly violations: readonly string[];
  /** The names of the totals that count this case. */
  readonly counted: readonly string[];
  readonly seconds: number;
  readonly trace: () => string[];
}

/** A negative lead puts the bystander after the start of the fault. */
const LEADS_SECONDS = [-40, -10, 10, 10, 20, 40, 40, 90, 90, 150, 300, 600];
const WATCHED_SECONDS = 90;
const FAULT: Event = { second: 0, text: 'the fault begins', happen: (world) => world.beginFault() };

export function drawBystander(world: World, random: SeededRandom): Event {
  // A release on top of a bad one is no bystander, because it has the fault too.
  const leads = LEADS_SECONDS.filter((lead) => lead <= world.leadSecondsMax && (lead > 0 || !world.guilty));
  const second = -pick(random, leads);
  const roles = Object.entries(world.services).flatMap(([role, service]) => (service ? { role, service } : []));
  const weighted = roles.flatMap((entry) => (entry.role === 'unrelated' ? [entry] : [entry, entry, entry]));
  if (weighted.length === 0 || (world.scan && random.chance(0.1)))
    return { second, text: 'a scan', happen: (played) => played.scan?.() };
  const { role, service } = pick(random, weighted);
  const act = world.restart && random.chance(0.2) ? 'restart' : 'release';
  return { second, text: `a harmless ${act} of ${service} (${role})`, happen: (played) => played[act]?.(service) };
}

/** Plays the fault among the events, and returns the second of the world at which the play has ended. */
export function playEvents(world: World, events: readonly Event[]): number {
  const sorted = [FAULT, ...events].sort((a, b) => a.second - b.second);
  // The leader evaluates for a few seconds before anything happens.
  const faultAt = 4 - sorted[0]!.second;
  for (const { second, happen } of sorted) {
    world.runUntil(faultAt + second);
    happen(world);
  }
  world.runUntil(faultAt + WATCHED_SECONDS);
  return faultAt + WATCHED_SECONDS;
}

export const formatEvent = ({ second, text }: Event): string =>
  `${text} ${Math.abs(second)} s ${second < 0 ? 'before' : 'after'} the fault`;

export const formatProblem = ({ key, cause, title, impact, reason, advice }: Problem): string =>
  `${key} [${cause?.kind}] ${title}. ${[impact, reason, advice].filter(Boolean).join(' ')}`;

/** Lists one text for each wording, whatever its figures. */
export const formatDistinct = (problems: readonly Problem[]): string[] =>
  [...Map.groupBy(problems.map(formatProblem), (text) => text.replaceAll(/\d[\d,.]*/g, '')).values()].map(
    ([text]) => `  ${text}`,
  );

export const advisesRollback = ({ advice }: Problem): boolean => /\broll (?:\S+ )?back\b/i.test(advice);

/** Returns a violation if a problem advises to roll back a service whose release has not brought the fault. */
export function findInnocentRollback(problems: readonly Problem[], { guilty }: World): string[] {
  const wrong = problems.find((problem) => advisesRollback(problem) && problem.key !== `service/${guilty}`);
  return wrong ? [`rollback of an innocent release: ${formatProblem(wrong)}`] : [];
}
