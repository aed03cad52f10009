/**
 * This file decides whether the failures of a member's first seconds are evidence against its version. A cold process
 * may fail at first, so those failures are held back. They count after all if the member goes on failing about as often
 * once it is warm, because a cold start would have ended.
 */
import { FAILURES_MIN, STILL_FAILING_SHARE } from '../policy/index.js';
import { addCounts, ALL_ROUTES, type Counts, createCounts } from './version-test.js';

/** Holds the counts of one member on the new version in one interval, and those of the old version in that interval. */
export interface HeldInterval {
  readonly own: Counts;
  readonly old: Counts;
}

interface WarmUp {
  readonly held: HeldInterval[];
  readonly sinceWarm: HeldInterval[];
}

/** The first seconds of further members are not kept. */
const MEMBERS_MAX = 100;
/** No more intervals are kept from before or after the end of a warm-up. A member that fails so rarely can wait. */
const INTERVALS_MAX = 15;

export class WarmUps {
  private readonly byMember = new Map<string, WarmUp>();

  hold(nodeId: string, interval: HeldInterval): void {
    const { byMember } = this;
    const known = byMember.get(nodeId);
    if (known === undefined && byMember.size >= MEMBERS_MAX) return;
    // A member that has been warm is cold again only after a restart.
    const held = known?.sinceWarm.length === 0 ? known.held : [];
    byMember.set(nodeId, { held: [...held, interval].slice(-INTERVALS_MAX), sinceWarm: [] });
  }

  /** Takes an interval of a warm member. Returns its held intervals, once, if they have turned out to be no cold start. */
  release(nodeId: string, interval: HeldInterval): readonly HeldInterval[] {
    const warmUp = this.byMember.get(nodeId);
    if (warmUp === undefined) return [];
    warmUp.sinceWarm.push(interval);
    const isReleased = isStillFailing(warmUp);
    if (isReleased || warmUp.sinceWarm.length >= INTERVALS_MAX) this.byMember.delete(nodeId);
    return isReleased ? warmUp.held : [];
  }
}

/** The failures must be spread over more than one interval, and the old version must lack them. Otherwise they are a burst. */
function isStillFailing({ held, sinceWarm }: WarmUp): boolean {
  const failedCounts = sinceWarm.map(({ own }) => countFailed(own));
  const hasEnough = countFailed(sumSide(sinceWarm, 'own')) >= FAILURES_MIN && failedCounts.filter(Boolean).length > 1;
  const addedShare = computeShare(sinceWarm, 'own') - computeShare(sinceWarm, 'old');
  return hasEnough && addedShare >= STILL_FAILING_SHARE * computeShare(held, 'own');
}

const countFailed = ({ failed }: Counts): number => failed.get(ALL_ROUTES) ?? 0;

const sumSide = (intervals: readonly HeldInterval[], side: keyof HeldInterval): Counts =>
  intervals.reduce((sum, interval) => addCounts(sum, interval[side]), createCounts());

function computeShare(intervals: readonly HeldInterval[], side: keyof HeldInterval): number {
  const sum = sumSide(intervals, side);
  return countFailed(sum) / sum.n;
}
