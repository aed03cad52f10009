/** No masking: a fault that pages when it is played from calm pages after any history too, at most 30 s later. */
import type { Period } from '../week/calendar.js';
import { playSequence, type Run } from './play.js';
import type { Heard } from './receivers.js';
import { type Fault, measureFault, type Sequence, unifyKey } from './sequence.js';
import { overlaps, type Spell, type Truth } from './truth.js';

const LATER_SECONDS_MAX = 30;
/** Chance decides when a share of failures is noticed. So a fault pages from calm if it does so in all these runs. */
const CALM_RUNS = { seeds: [1, 2, 3, 4, 5], seconds: 100 };
/** A message may describe a fault that ended this long before, because figures cover 10 s and messages wait. */
const DESCRIBED_SECONDS = 20;
/** A fault flaps from its third spell on. */
const FLAPS_AFTER_SPELLS = 2;

interface CalmPage {
  readonly key: string;
  /** In the slowest run. */
  readonly afterSeconds: number;
}

/** There are few scenes and faults, so each pair is played once. */
const calmPages = new Map<string, CalmPage | null>();

function playFromCalm(sequence: Sequence, fault: Fault): CalmPage | null {
  const { memberCount, perSecond, usualShare } = sequence;
  const id = JSON.stringify([memberCount, perSecond, usualShare, fault]);
  const known = calmPages.get(id);
  if (known !== undefined) return known;
  const steps = [{ ...fault, thenSeconds: CALM_RUNS.seconds }];
  let slowest: CalmPage | null = null;
  for (const seed of 'share' in fault && fault.share < 1 ? CALM_RUNS.seeds : CALM_RUNS.seeds.slice(0, 1)) {
    const [webhook] = playSequence({ ...sequence, seed, isEverySecond: false, steps }, { endsAtPage: true }).receivers;
    const page = webhook?.heard.find(({ isPage }) => isPage);
    if (page === undefined) {
      slowest = null;
      break;
    }
    if (slowest === null || page.second > slowest.afterSeconds)
      slowest = { key: unifyKey(page.key), afterSeconds: page.second };
  }
  calmPages.set(id, slowest);
  return slowest;
}

export function checkNoMasking(run: Run, truth: Truth): string[] {
  return truth.spells.flatMap((spell) => {
    if (spell.until - spell.from < LATER_SECONDS_MAX) return [];
    const isPrompt = ({ key, isPage, second }: Heard): boolean =>
      isPage && unifyKey(key) === spell.key && second > spell.from && second <= spell.from + LATER_SECONDS_MAX;
    if (run.receivers.every(({ heard }) => heard.some(isPrompt))) return [];
    const calm = playFromCalm(run.sequence, spell.fault);
    if (calm === null) return [];
    return run.receivers.flatMap(({ name, heard }) => {
      const obstacles = [
        ...truth.findOutages(name),
        ...truth.findPlannedSilences(calm.key),
        ...truth.findHiding(spell),
      ];
      const deadline = findDeadline(spell, calm, obstacles);
      if (deadline > spell.until || isCoveredBySilence(spell, deadline, run, truth)) return [];
      const own = heard.filter(({ key, second }) => unifyKey(key) === calm.key && second <= deadline);
      if (own.some(({ isPage, second }) => isPage && second > spell.from)) return [];
      const standing = findStandingPage(own, spell.from);
      // Alertmanager identifies an alert by labels, which name no fault. It shows another fault, and cannot page for it.
      const isExcused = standing !== undefined && (name === 'alertmanager' || isPageFor(standing, spell, truth));
      if (isExcused) return [];
      return `${name} has no page at ${deadline} s for "${spell.name}" of ${spell.from} s, which pages from calm after ${calm.afterSeconds} s`;
    });
  });
}

/** The time allowed begins anew after each obstacle. */
function findDeadline({ from }: Spell, { afterSeconds }: CalmPage, obstacles: readonly Period[]): number {
  const allowedSeconds = afterSeconds + LATER_SECONDS_MAX;
  let period = { from, until: from + allowedSeconds };
  for (const obstacle of obstacles.toSorted((a, b) => a.from - b.from))
    if (overlaps(obstacle, period)) period = { from: obstacle.until, until: obstacle.until + allowedSeconds };
  return period.until;
}

/** The last page before that second, unless a later message has taken it back. */
function findStandingPage(heard: readonly Heard[], second: number): Heard | undefined {
  const page = heard.findLast((entry) => entry.isPage && entry.second <= second);
  const isTakenBack = ({ key }: Heard): boolean =>
    heard.findLast((entry) => entry.key === key)?.shown?.severity !== 'critical';
  return page === undefined || isTakenBack(page) ? undefined : page;
}

function isPageFor(page: Heard, spell: Spell, truth: Truth): boolean {
  const described = truth.findSpells({ from: page.second - DESCRIBED_SECONDS, until: page.second });
  return described.some(({ name }) => name === spell.name) || truth.findEarlier(spell).length >= FLAPS_AFTER_SPELLS;
}

/** An acknowledgement or expectation covers the fault for which it was given, up to the size that it had then. */
function isCoveredBySilence(spell: Spell, deadline: number, { silences }: Run, truth: Truth): boolean {
  return silences.some(({ second, problem }) => {
    if (second > deadline || unifyKey(problem.key) !== spell.key) return false;
    return truth
      .findSpells({ from: second - DESCRIBED_SECONDS, until: second })
      .some(({ name, fault }) => name === spell.name && measureFault(fault) >= measureFault(spell.fault));
  });
}
