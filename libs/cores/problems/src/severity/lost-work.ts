/**
 * Holds the one table by which lost good work is rated. It reads how much is lost and by whom, and never how or why:
 * every form of loss, and missing replies too, meet the same rows.
 */
import {
  FAILURES_MIN,
  findLeast,
  type Form,
  HANDFUL,
  isHandler,
  ORDINARY_SHARE,
  OUTAGE_KEPT,
  sumBy,
} from '@muster/reports';
import type { Facts } from '../input/facts.js';
import { hasPartialCounts } from '../input/observation.js';
import { UNFINISHED_REQUESTS } from '../input/prose.js';
import type { LossSymptom } from '../symptoms/loss.js';
import type { Harm, HarmKind } from './harm.js';

export interface LostWork {
  /** Counts the lost requests, messages or jobs. */
  readonly count: number;
  /** False if the work has been refused without a failure. */
  readonly isFailure: boolean;
  /** This share of the good work of its route, handler or job is lost. */
  readonly ofSeries?: number;
  /** This share of the good work of its whole service is lost. */
  readonly ofService?: number;
  /** So many clients are hurt, while several times as many use the series. It is absent if that is not known. */
  readonly ofManyClients?: number | undefined;
  /** True if ten clients are hurt since the onset, by the loss of a tenth of the series. The ledger decides that. */
  readonly isWidespread?: boolean | undefined;
  /** True if the count is that of a sample, so that far more work may be lost. */
  readonly isThinned?: boolean;
  /** True if the loss may be intended, or if the figures leave it in doubt. */
  readonly isInDoubt?: boolean;
}

type Extent = 'outage' | 'part';

const MANY_REFUSALS = findLeast('rejected', 'replaced').count;

/** The first row that applies decides. A loss that fits no row is a part. */
const ROWS: readonly (readonly [applies: (lost: LostWork) => boolean, extent: Extent])[] = [
  [({ isInDoubt = false }) => isInDoubt, 'part'],
  [({ isWidespread = false }) => isWidespread, 'outage'],
  // A few refusals may be the mistakes of users, so it takes more of them, and of their clients, than of failures.
  [
    ({ count, isFailure, isThinned }) => count < (isFailure ? (isThinned ? FAILURES_MIN : HANDFUL) : MANY_REFUSALS),
    'part',
  ],
  [({ ofManyClients = Infinity, isFailure }) => ofManyClients < (isFailure ? 2 : HANDFUL), 'part'],
  [({ ofService = 0 }) => ofService >= ORDINARY_SHARE, 'outage'],
  [({ ofSeries = 0 }) => ofSeries > 1 / 2, 'outage'],
];

/** Names the harm of each form and extent, for the sentence that says what users suffer. */
const HARMS: Readonly<Record<Form, Readonly<Record<Extent, HarmKind>>>> = {
  failed: { outage: 'route-fails', part: 'some-fail' },
  rejected: { outage: 'requests-rejected', part: 'some-rejected' },
  caught: { outage: 'writes-lost', part: 'errors-caught' },
  'dead-letters': { outage: 'records-given-up', part: 'records-passed-on' },
  dry: { outage: 'output-stopped', part: 'output-stopped' },
  unused: { outage: 'route-unused', part: 'route-unused' },
  absent: { outage: 'no-traffic', part: 'less-traffic' },
};

/** An outage pages, and the loss of a part is a warning. */
export const isOutage = (lost: LostWork): boolean => ROWS.find(([applies]) => applies(lost))?.[1] === 'outage';

function nameHarm(form: Form, lost: LostWork): HarmKind {
  if (!isOutage(lost)) return HARMS[form].part;
  return form === 'failed' && !isOutage({ ...lost, isWidespread: false }) ? 'part-fails' : HARMS[form].outage;
}

/** Rates what one series loses in one form. `symptoms` holds the parts of that loss on all members. */
export function rateLoss(symptoms: readonly LossSymptom[], wasOutage: boolean, facts: Facts): Harm {
  const first = symptoms[0] as LossSymptom;
  const { key, route, form, shareOfService = 0 } = first;
  if (isHandler(route) && symptoms.some((symptom) => symptom.form === 'failed' && symptom.isStuck))
    return { key, route, kind: 'consumers-stopped', lostShare: 1 };
  // Work that only may be absent, or that meets an error which is not proven to be new, is not known to be lost.
  const isUnproven = symptoms.every(({ isMaterial, isInDoubt }) => !isMaterial && isInDoubt);
  if (isUnproven && (form === 'caught' || form === 'absent')) return { key, kind: 'none' };
  const isOnTop = first.form === 'failed' && first.isOnTop;
  const count = isOnTop ? 0 : sumBy(symptoms, ({ loss }) => loss.lost);
  const share = Math.min(
    1,
    sumBy(symptoms, ({ loss }) => loss.share),
  );
  // The share of a window varies too much for any leeway.
  const leeway = wasOutage && form !== 'failed' ? OUTAGE_KEPT : 1;
  const lost: LostWork = {
    count,
    isFailure: form !== 'rejected',
    isThinned: hasPartialCounts(first.service.expected, facts),
    ofSeries: share / leeway,
    ofService: form === 'failed' ? 0 : shareOfService / leeway,
    ofManyClients: first.loss.clients?.ofMany,
    isInDoubt: symptoms.every(({ isInDoubt }) => isInDoubt),
  };
  const kind = nameHarm(form, { ...lost, isWidespread: !isOnTop && first.loss.isWidespread });
  // Unfinished requests belong to no route, and only the totals of the service say which share they are.
  if (route === UNFINISHED_REQUESTS) return { key, kind: kind === HARMS[form].part ? kind : 'work-hangs' };
  return { key, route, kind, lostShare: count < HANDFUL ? 0 : share };
}
