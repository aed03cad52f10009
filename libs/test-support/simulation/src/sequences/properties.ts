/** The five properties of notifications. They read what receivers have heard, the verdicts, and what really happened. */
import type { Period } from '../week/calendar.js';
import { checkConvergence, findVerdict, formatShown, SETTLED_SECONDS } from './convergence.js';
import { checkNoMasking } from './no-masking.js';
import type { Run } from './play.js';
import type { Heard } from './receivers.js';
import { unifyKey } from './sequence.js';
import { overlaps, Truth } from './truth.js';

const CHECKS = {
  'no masking': checkNoMasking,
  convergence: checkConvergence,
  quiet: checkQuiet,
  order: checkOrder,
  'stable identity': checkStableIdentity,
} satisfies Record<string, (run: Run, truth: Truth) => string[]>;

export type Property = keyof typeof CHECKS;
export const PROPERTIES = Object.keys(CHECKS) as Property[];

export interface Violation {
  readonly property: Property;
  readonly text: string;
}

/** A message within this time after a change may still describe what was before. */
const LEFTOVER_SECONDS = 30;
const WINDOW_SECONDS = 15;
/** A change of identity is judged if the faults stay the same for so long before and after it. */
const IDENTITY_SECONDS = { before: 70, after: 25 };

export function findViolations(run: Run): Violation[] {
  const truth = new Truth(run.sequence);
  return PROPERTIES.flatMap((property) => CHECKS[property](run, truth).map((text) => ({ property, text })));
}

const isWithin = ({ second }: Heard, { from, until }: Period): boolean => second > from && second <= until;
const getWebhookMessages = ({ receivers }: Run): readonly Heard[] => receivers[0]?.heard ?? [];

function checkQuiet(run: Run, truth: Truth): string[] {
  return [checkOnlyReminders, checkNeverCalledOver, checkReturns, checkNothingOpensAfterRepair].flatMap((check) =>
    check(run, truth),
  );
}

/** A window still holds the last failures for some seconds, so only a problem that opens later is about the past. */
function checkNothingOpensAfterRepair({ problems }: Run, { spells }: Truth): string[] {
  return problems.flatMap((open, second) => {
    if (spells.some((spell) => overlaps(spell, { from: second - WINDOW_SECONDS, until: second }))) return [];
    const opened = open.find(({ key }) => !problems[second - 1]?.some((earlier) => earlier.key === key));
    return opened ? `"${opened.title}" opens at ${second} s, when all is repaired` : [];
  });
}

/** The first news of a key may come late: a small rise takes minutes to show, and good news is damped. */
function checkOnlyReminders({ receivers }: Run, truth: Truth): string[] {
  return truth.steadyPeriods.flatMap((period) =>
    receivers.flatMap(({ name, heard }) => {
      const isNews = ({ webhook, isPage }: Heard): boolean => (webhook ? webhook.change !== 'reminder' : isPage);
      const news = heard.filter((entry) => isWithin(entry, period) && isNews(entry) && entry.shown !== undefined);
      const repeated = news.find(
        ({ key, second }, at) =>
          second - period.from > SETTLED_SECONDS &&
          news.slice(0, at).some((earlier) => earlier.key === key && earlier.second - period.from > LEFTOVER_SECONDS),
      );
      if (repeated === undefined) return [];
      return `${name} gets ${formatShown(repeated.shown)} at ${repeated.second} s, without a change since ${period.from} s`;
    }),
  );
}

/** A fault that was reported in its present size is not called over while it lasts. */
function checkNeverCalledOver(run: Run, truth: Truth): string[] {
  return truth.spells.flatMap((spell) => {
    if (truth.findHiding(spell).length > 0) return [];
    const others = truth.spells.filter((other) => other !== spell);
    const isAboutSpell = ({ second }: Heard): boolean =>
      !others.some((other) => overlaps(other, { from: second - SETTLED_SECONDS / 2, until: second }));
    const own = getWebhookMessages(run).filter((entry) => entry.key === spell.key && isWithin(entry, spell));
    const report = own.find((entry) => entry.shown !== undefined && isAboutSpell(entry));
    const ending = report && own.find(({ second, webhook }) => second >= report.second && webhook?.isOver);
    // A problem that has become part of another one is not called over.
    if (ending === undefined || others.some((other) => overlaps(other, { from: report!.second, until: ending.second })))
      return [];
    return `"${spell.name}" of ${spell.from} s is called over at ${ending.second} s, while it lasts`;
  });
}

/** "It comes and goes" is said only of a fault that has come back. */
function checkReturns(run: Run, truth: Truth): string[] {
  const untrue = getWebhookMessages(run).find(
    ({ shown, second }) => shown?.returns && truth.countReturns(second) === 0,
  );
  if (untrue === undefined) return [];
  return [`${formatShown(untrue.shown)} is said to come and go at ${untrue.second} s, and no fault has come back`];
}

/** A message whose answer was lost is sent again, and has another id if its batch has changed. That is a repeat. */
function checkOrder({ receivers }: Run, truth: Truth): string[] {
  return receivers.flatMap(({ name, heard }) => {
    const outages = truth.findOutages(name);
    const isUnanswered = (entry: Heard): boolean => outages.some((outage) => isWithin(entry, outage));
    return heard.flatMap(({ key, second, webhook }, at) => {
      if (webhook === undefined) return [];
      const earlier = heard.slice(0, at).filter((entry) => entry.key === key);
      const last = earlier.at(-1);
      const isOpen = last?.shown !== undefined;
      const isSameProblem = last?.webhook?.openedAtUnixMs === webhook.openedAtUnixMs;
      const isInOrder = webhook.change === 'opened' ? !isOpen : isOpen && isSameProblem;
      const isRepeat = isSameProblem && last.webhook.change === webhook.change && isUnanswered(last);
      if (isInOrder || isRepeat) return [];
      return `${name} gets "${webhook.change}" for ${key} at ${second} s, after "${last?.webhook?.change ?? 'nothing'}"`;
    });
  });
}

/** A release that only moves lines, or a second name for the same server, ends no silence and is no news. */
function checkStableIdentity(run: Run, truth: Truth): string[] {
  return truth.steps.flatMap(({ kind, second }) => {
    if (kind !== 'release' && kind !== 'second-name') return [];
    const period = truth.steadyPeriods.find(({ from }) => from === second);
    if (period === undefined || period.until - second < IDENTITY_SECONDS.after) return [];
    const before = { from: second - IDENTITY_SECONDS.before, until: second };
    const isInBefore = (time: number): boolean => time > before.from && time <= second;
    const hasChanged = truth.spells.some(({ from, until }) => isInBefore(from) || isInBefore(until));
    if (hasChanged || truth.findOutages('webhook').some((outage) => overlaps(outage, before))) return [];
    const after = { from: second, until: Math.min(period.until, second + SETTLED_SECONDS) };
    return (run.problems[second] ?? []).flatMap(({ key, closedAtUnixMs }) =>
      closedAtUnixMs === undefined
        ? checkIdentityOfProblem(run, key, after).map((text) => `after the ${kind} of ${second} s, ${text}`)
        : [],
    );
  });
}

function checkIdentityOfProblem(run: Run, key: string, period: Period): string[] {
  const [before, after] = [findVerdict(run, key, period.from), findVerdict(run, key, period.until)];
  const messages = getWebhookMessages(run).filter((entry) => unifyKey(entry.key) === unifyKey(key));
  const wasSent = messages.findLast(({ second }) => second <= period.from)?.shown !== undefined;
  const isExpected = before?.silenced?.kind === 'expected';
  const news = messages.find((entry) => isWithin(entry, period) && entry.webhook?.change !== 'reminder');
  if (news !== undefined && (wasSent || isExpected))
    return [`the webhook gets "${news.webhook?.change}" for ${news.key} at ${news.second} s`];
  if (after === undefined) return [];
  if (isExpected && after.silenced === undefined) return [`${key} is no longer expected`];
  return before?.acknowledged && !after.acknowledged ? [`${key} is no longer acknowledged`] : [];
}
