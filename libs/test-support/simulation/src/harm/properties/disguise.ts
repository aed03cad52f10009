/**
 * If a loss of twenty or more pieces of work pages as 500s, it is sent at most a minute later in any other form, and
 * behind a gateway that always answers 200. It pages too, unless it may be intended.
 */
import {
  computeReportSeconds,
  LATER_SECONDS,
  listProvenAt,
  LOSS_SECONDS_MAX,
  mayBeIntended,
  pagesByChance,
} from '../allowances.js';
import { drawLoss, formatLoss, isAnswered, listPresentForms, type Loss } from '../loss.js';
import { isPaged, isSent, Play } from '../play.js';
import { generateSystem } from '../system.js';
import { formatTime, type Property } from './property.js';

/** A loss that has not paged as 500s by then is no case. */
const PLAIN_SECONDS_MAX = 120;

export const checkDisguise: Property = (seed, random) => {
  const system = generateSystem(seed, random);
  const forms = listPresentForms(system).filter((form) => form !== 'failure' || system.isWrapping);
  const loss = drawLoss(random, system, forms, 0.16);
  const plain = new Play({ ...system, isWrapping: false }).lose({ ...loss, form: 'failure', evidence: undefined });
  const pagedAt = plain.runUntil(PLAIN_SECONDS_MAX, isPaged).findSentAt('page');
  if (pagedAt === Infinity) return { plays: [plain], isApplied: false };

  const play = new Play(system).lose(loss);
  const findDueAt = (provenAt = Infinity): number =>
    Math.max(pagedAt + LATER_SECONDS, provenAt + computeReportSeconds(system, loss));
  const findSendDueAt = (): number => findDueAt(listProvenAt(play, loss)[0]);
  const findPageDueAt = (): number => findDueAt(listProvenAt(play, loss)[countProofsForPage(loss) - 1]);
  const plays = [plain, play];
  const judge = (what: string, dueAt: number): string =>
    `${formatLoss(loss)} ${what} by ${Math.round(dueAt)} s, though as 500s it pages ${formatTime(pagedAt)}`;

  play.runUntil(LOSS_SECONDS_MAX, () => isSent(play) || play.now >= findSendDueAt());
  if (!isSent(play)) {
    const isApplied = play.now >= findSendDueAt();
    return { plays, isApplied, violation: isApplied ? judge('is not sent', findSendDueAt()) : undefined };
  }
  if (mayBeIntended(loss)) return { plays, isApplied: true };
  play.runUntil(LOSS_SECONDS_MAX, () => isPaged(play) || play.now >= findPageDueAt());
  const isTooMild = !isPaged(play) && play.now >= findPageDueAt() && !pagesByChance(plain, play, loss);
  return { plays, isApplied: true, violation: isTooMild ? judge('does not page', findPageDueAt()) : undefined };
};

/** Refusals of a part of all routes look like those of one route, until the loss of a second route is proven. */
const countProofsForPage = (loss: Loss): number =>
  mayBeIntended({ ...loss, names: loss.names.slice(0, 1) }) && isAnswered(loss) ? 2 : 1;
