/** Decides what users suffer when redirects, refusals or error replies have replaced good work. */
import { FAILURES_MIN, OUTAGE_KEPT, VANISHED, WINDOW_MS } from '@muster/reports';
import type { Facts } from '../input/facts.js';
import { ANY_ROUTE, type RejectedSymptom } from '../symptoms/symptom.js';
import { findRolloutAtOnset } from '../topology/rollouts.js';
import type { Harm } from './harm.js';
import { isOutage } from './lost-work.js';

const UNAUTHORIZED = 401;
const isPermanentRedirect = (status: number): boolean => status === 301 || status === 308;

export function assessRejection(symptom: RejectedSymptom, facts: Facts, wasOutage: boolean): Harm {
  const { key, route, rejection, shareOfService } = symptom;
  const leeway = wasOutage ? OUTAGE_KEPT : 1;
  const isMeasured = rejection.isLasting || rejection.share >= 1 - VANISHED.share;
  const pages = isOutage({
    count: rejection.rejected,
    isFailure: false,
    ofSeries: rejection.share / leeway,
    ofService: shareOfService / leeway,
    isInDoubt: !isMeasured || mayBeIntended(symptom, rejection.share / leeway, facts),
  });
  return { key, route, kind: pages ? 'requests-rejected' : 'some-rejected', lostShare: rejection.share };
}

function mayBeIntended(symptom: RejectedSymptom, share: number, facts: Facts): boolean {
  const { service, route, status, rejection } = symptom;
  // A route that redirects permanently may have moved to another host, where its users are still served.
  if (route !== ANY_ROUTE && isPermanentRedirect(status)) return true;
  // So few requests may all come from one browser tab whose session has ended.
  const mayBeOneUser = status === UNAUTHORIZED && rejection.expected / rejection.sinceMs < FAILURES_MIN / WINDOW_MS;
  // If no route shows the loss of a part of the service, it may be a scanner beside a dip in the traffic.
  const isPartOfOneRoute = symptom.routeCount <= 1 && share < 1 - VANISHED.share;
  if (!mayBeOneUser && !isPartOfOneRoute && !rejection.isDoubtful) return false;
  // One route also refuses a part of its work when something is sold out, but then no error or release comes with it.
  return (
    !symptom.hasUnplannedError && findRolloutAtOnset(service.name, service.expected, [symptom], facts) === undefined
  );
}
