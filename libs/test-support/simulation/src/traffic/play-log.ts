/** Plays a log as it is, and from some of its moments on again with each loss and each harmless twin. */
import { SeededRandom } from '../seeded-random.js';
import type { Seconds } from './access-log.js';
import { type Heard, Site } from './site.js';
import { buildTrials, drawOnsets, type Trial, TRIAL_SECONDS } from './trials.js';

export interface LogOptions {
  readonly members: number;
  readonly onsets: number;
  readonly seed: number;
  /** True gives all requests one client, as behind a proxy that does not name its clients. */
  readonly isProxied: boolean;
}

export interface TrialResult extends Pick<Trial, 'kind' | 'isLoss'> {
  /** True if the untouched log has a problem in the same time, so that a message may not be the trial's own. */
  readonly isMasked: boolean;
  /** Seconds from the onset to the first message, or Infinity. */
  readonly sentAfter: number;
  readonly isPaged: boolean;
}

export interface LogResult {
  /** All that the untouched log has caused. */
  readonly heard: readonly Heard[];
  readonly trials: readonly TrialResult[];
}

export function playLog(log: Seconds, { members, onsets, seed, isProxied }: LogOptions): LogResult {
  const random = new SeededRandom(seed);
  const asSeen = (seconds: Seconds): Seconds =>
    isProxied ? seconds.map((requests) => requests.map((request) => ({ ...request, client: 0 }))) : seconds;
  const site = new Site(members);
  const heard: Heard[] = [];
  const playUntil = (second: number): void => {
    for (const requests of asSeen(log.slice(site.second, second))) heard.push(...site.play(requests));
  };
  const trials: TrialResult[] = [];
  for (const onset of drawOnsets(log, onsets, random)) {
    playUntil(onset);
    const control = site.copy();
    const anyway = asSeen(log.slice(onset, onset + TRIAL_SECONDS)).flatMap((requests) => control.play(requests));
    const isMasked = site.hasOpenProblem || anyway.length > 0;
    for (const trial of buildTrials(log, onset, random.fork(String(onset)))) {
      const result = playTrial(site.copy(), { ...trial, seconds: asSeen(trial.seconds) }, anyway);
      trials.push({ kind: trial.kind, isLoss: trial.isLoss, isMasked, ...result });
    }
  }
  playUntil(log.length);
  return { heard, trials };
}

/** A message that the untouched log causes too (`anyway`) is not counted. */
function playTrial(site: Site, trial: Trial, anyway: readonly Heard[]): Pick<TrialResult, 'sentAfter' | 'isPaged'> {
  const onset = site.second;
  const isOwn = ({ isOpen, title, isCritical }: Heard): boolean =>
    isOpen && !anyway.some((other) => other.title === title && other.isCritical === isCritical);
  if (trial.isRelease) site.release();
  let sentAfter = Infinity;
  for (const requests of trial.seconds) {
    const own = site.play(requests).filter(isOwn);
    if (own.length > 0) sentAfter = Math.min(sentAfter, site.second - onset);
    if (own.some(({ isCritical }) => isCritical)) return { sentAfter, isPaged: true };
  }
  return { sentAfter, isPaged: false };
}
