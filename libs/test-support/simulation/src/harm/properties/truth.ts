/**
 * The share in a message is within ten points of the share that is lost, beyond chance. No message says that nothing
 * fails while work is lost. The property reads the sentences, because those are what people get. After the repair, the
 * problem closes under a title that was sent, with the true total and the true duration.
 */
import { computeReportSeconds } from '../allowances.js';
import { drawLoss, formatLoss, isHit, listPresentForms, type Loss } from '../loss.js';
import { type Heard, isSent, Play, type Truth } from '../play.js';
import { generateSystem, nameSeries } from '../system.js';
import { formatTime, type Property } from './property.js';

const SECONDS = 90;
const POINTS = 0.1;
const CLOSED_SECONDS_MAX = 200;
/** A total may be wrong by this share, beyond what the chance of the usual refusals explains. */
const TOTAL_ERROR = 1 / 6;
/** A count strays further than this many standard deviations in about one message of 400. */
const DEVIATIONS = 3;
/** A share may rest on as little as the work of the agent's window. */
const WINDOW_SECONDS = 10;
/** Finds `33% of` and `failed 12 of its last 40`. A usual share and the slowest part are no claims about the loss. */
const SHARE =
  /(?<!usually |usually under |slowest |happened to )\b(\d+)%|\b([\d,]+) of (?:its last |the last )?([\d,]+)\b(?! (?:\w+ )?member)/g;
const NOTHING_FAILS = /sees no harm/;
/** This is true of a gateway that always answers 200. */
const ALL_SUCCEED = /still return success|reports success/;

interface Claim {
  readonly sentence: string;
  readonly share: number;
}

export const checkTruth: Property = (seed, random) => {
  const system = generateSystem(seed, random);
  const loss = drawLoss(random, system, listPresentForms(system), 0.25);
  const play = new Play(system).lose(loss).runUntil(SECONDS);
  const heard = play.heard.filter(({ second, problem }) => second > 0 && problem.closedAtUnixMs === undefined);
  const [ofOpen] = heard.flatMap((message) => findUntruth(play, loss, message) ?? []);
  play.repair().runUntil(SECONDS + CLOSED_SECONDS_MAX, () => !isSent(play));
  const untruth = ofOpen ?? findUntrueClosing(play, loss);
  return { plays: [play], isApplied: heard.length > 0, violation: untruth && `${formatLoss(loss)}, but ${untruth}` };
};

function findUntruth(play: Play, loss: Loss, { second, problem }: Heard): string | undefined {
  const sentences = [problem.title, problem.impact ?? '', problem.reason].flatMap((text) => text.split(/(?<=\.) /));
  const denial = sentences.find(
    (text) => NOTHING_FAILS.test(text) || (!play.system.isWrapping && ALL_SUCCEED.test(text)),
  );
  if (denial !== undefined) return `${formatTime(second)}: "${denial}"`;
  for (const { sentence, share } of sentences.flatMap(readClaims)) {
    const ranges = listSubjects(play, loss, sentence).map((truths) => computeRange(truths, second));
    if (ranges.some(([least, most]) => share >= least && share <= most)) continue;
    const allowed = ranges.map((range) => range.map((end) => Math.round(100 * end)).join(' to ')).join(', or ');
    return `${formatTime(second)}: "${sentence}" (true: ${allowed}%)`;
  }
  return undefined;
}

function findUntrueClosing({ heard, truths, system }: Play, loss: Loss): string | undefined {
  const closings = heard.filter(({ change, second }) => change === 'closed' && second > SECONDS);
  const titles = heard.flatMap(({ change, problem }) => (change === 'closed' ? [] : problem.title));
  const renamed = closings.find(({ problem }) => !titles.includes(problem.title));
  if (renamed !== undefined) return `it closes as "${renamed.problem.title}", which was never sent`;
  const [closing, other] = closings.filter(({ problem }) => problem.partOf === undefined);
  // Only a problem that is the single one of the play must hold the whole loss.
  if (closing === undefined || other !== undefined || heard.some(({ second }) => second <= 0)) return undefined;
  const { lostWork, lastedMs = 0 } = closing.problem;
  const losing = truths.filter(({ lost }) => lost > 0);
  const lost = losing.reduce((sum, truth) => sum + truth.lost, 0);
  const seconds = (losing.at(-1)?.until ?? 0) - (losing[0]?.from ?? 0);
  const said = `it closes with ${JSON.stringify({ lostWork, lastedMs })} (true: ${lost} in ${seconds} s)`;
  // Work that hangs may never end. A missing reply behind a gateway that answers 200 is nobody's failed work either.
  const mayBeUncounted = loss.form === 'hanging' || (loss.form === 'missing-reply' && system.isWrapping);
  if (lostWork === undefined) return mayBeUncounted ? undefined : said;
  const mistaken = losing.reduce((sum, truth) => sum + truth.mistaken, 0);
  const byChance = DEVIATIONS * Math.sqrt(1 + mistaken);
  const margin = TOTAL_ERROR * lost + byChance;
  if (lostWork.isPartial) return lostWork.count > lost + margin ? said : undefined;
  const isTimeTrue = [lastedMs, lostWork.durationMs ?? 0].every(
    (ms) => Math.abs(ms / 1000 - seconds) <= computeReportSeconds(system, loss) + (seconds * byChance) / lost,
  );
  return isTimeTrue && Math.abs(lostWork.count - lost) <= margin ? undefined : said;
}

export function readClaims(sentence: string): Claim[] {
  const toNumber = (text = ''): number => Number(text.replaceAll(',', ''));
  return Array.from(sentence.matchAll(SHARE), ([, percent, part, whole]) => ({
    sentence,
    share: percent === undefined ? toNumber(part) / toNumber(whole) : toNumber(percent) / 100,
  }));
}

/** A sentence that names a series is about that series. Any other may be about the service, or about any lost series. */
function listSubjects({ system, truths }: Play, loss: Loss, sentence: string): (readonly Truth[])[] {
  const hit = system.operations.filter((operation) => isHit(loss, operation));
  const mentions = (series: string): boolean => sentence.toLowerCase().includes(series.toLowerCase());
  const named = hit.filter((operation) => system.hops.some((hop) => mentions(nameSeries(operation, hop))));
  const select = (operations: typeof hit): Truth[][] =>
    operations.map((operation) => truths.filter((truth) => truth.operation === operation));
  if (named.length > 0) return select(named);
  return /% of (?:all )?(?:requests|messages) to \w+ /.test(sentence) ? [truths] : [truths, ...select(hit)];
}

/**
 * Returns the least and the most that a message may claim. It may count from the onset or over the last window, and it
 * may leave the usual refusals out or count them with the lost work.
 */
function computeRange(truths: readonly Truth[], second: number): [number, number] {
  const ends = [0, second - WINDOW_SECONDS].flatMap((from) => {
    const counted = truths.filter(({ until }) => until > from && until <= second);
    const sum = (field: 'succeeded' | 'lost' | 'mistaken'): number =>
      counted.reduce((all, truth) => all + truth[field], 0);
    const [lost, mistaken] = [sum('lost'), sum('mistaken')];
    const count = sum('succeeded') + lost + mistaken;
    if (count === 0) return [];
    // The added halves keep the deviation above zero when none or all of a few requests are lost.
    const share = (lost + 0.5) / (count + 1);
    const margin = POINTS + DEVIATIONS * Math.sqrt((share * (1 - share)) / count);
    return [lost / count - margin, (lost + mistaken) / count + margin];
  });
  return [Math.max(0, Math.min(...ends)), Math.min(1, Math.max(...ends))];
}
