/**
 * Declares the one symptom of lost work. Every loss has the same figures, by which it is rated, listed and summed up.
 * Its form says what has happened in place of the good work, and brings the evidence from which a cause is found.
 */
import type { CountedError, Failures } from '@muster/contracts';
import type { CaughtError, DeadLetterLoss, DryTopic, FailedLoss, Form, Loss, Rejection, Tally } from '@muster/reports';
import type { Watched } from '../input/facts.js';
import type { Service } from '../topology/topology.js';
import type { Base } from './base.js';

/** This route name stands for all requests together. It is also used for members that do not report their routes. */
export const ANY_ROUTE = '';

interface Lost<Named extends Form, Figures extends Loss = Loss> extends Omit<Base, 'form'> {
  readonly kind: 'loss';
  readonly form: Named;
  readonly service: Service;
  /** Names the series: a route, handler or job, an operation on a database, or a topic. */
  readonly route: string;
  readonly loss: Figures;
  /** This share of the good work of the whole service is lost. It is absent if only the incident can tell. */
  readonly shareOfService?: number;
  /** True if the loss may be intended, or if the figures leave it in doubt. Such a loss never pages. */
  readonly isInDoubt: boolean;
}

/** Work fails or hangs on one member. `loss` is that member's part of what the route loses. */
export interface WorkSymptom extends Lost<'failed'> {
  readonly member: Watched;
  readonly n: number;
  readonly failures: Failures;
  readonly isStuck: boolean;
  /** The estimated number of requests to this route on all members, in the period that the failures cover. */
  readonly total: number;
  /** Counts the work of this route on all members since its share of failures last changed, if that is known. */
  readonly sinceChange: (Tally & { readonly ms: number }) | undefined;
  /** Holds what the route has lost on all members since the onset, and its leading error. */
  readonly sinceOnset: (FailedLoss & { readonly failures: Failures }) | undefined;
  /** True if the last seconds hold too few failures to show the loss. The symptom then stands for all members. */
  readonly isGradual: boolean;
  /** True if the failures are enough to open a new problem, which takes more than keeping a problem open. */
  readonly isEstablished: boolean;
  /** True if only one of many clients fails, or else only requests beyond the usual ones. */
  readonly isOnTop: boolean;
  /** True if the route usually has this error, or has long failed without ever succeeding. */
  readonly isOld?: boolean;
  /** True if the member is marked as failing because of errors, and this route has the most errors on that member. */
  readonly isMarked: boolean;
}

export interface RejectedSymptom extends Lost<'rejected', Rejection> {
  readonly status: number;
  /** True if handlers answer messages with errors. The status then only stands for those replies. */
  readonly isOfMessages: boolean;
  /** True if fields of GraphQL answer with errors. The status then only stands for those errors. */
  readonly isOfFields: boolean;
  /** The error that most of the refused requests have met. The field is undefined if the agent sees no such error. */
  readonly counted: CountedError | undefined;
}

/** On one member, a new error hits most work of a route, or most calls of a write. */
export interface CaughtSymptom extends Lost<'caught'> {
  readonly member: Watched;
  readonly caught: CaughtError;
}

export interface DeadLettersSymptom extends Lost<'dead-letters', DeadLetterLoss> {
  /** These services read the receiving topic. */
  readonly readers: readonly Service[];
  /** True if one of them does not fail on those records, as with a topic for retries. */
  readonly isRetried: boolean;
}

export interface AbsentSymptom extends Lost<'absent'> {
  /** True if the service is an entry, which means that most of its requests usually come from outside the cluster. */
  readonly isEntry: boolean;
  /** The service's usual share of all requests that come from outside the cluster. */
  readonly share: number;
}

export type DrySymptom = Lost<'dry', DryTopic>;
export type UnusedSymptom = Lost<'unused'>;

export type LossSymptom =
  | WorkSymptom
  | RejectedSymptom
  | CaughtSymptom
  | DeadLettersSymptom
  | DrySymptom
  | UnusedSymptom
  | AbsentSymptom;

/** Holds the fields of a symptom that differ between the losses of one service. */
export type Found<Symptom = LossSymptom> = Symptom extends unknown
  ? Omit<Symptom, 'kind' | 'key' | 'service' | 'sinceUnixMs'>
  : never;

/** Returns how much work is lost in each millisecond. */
export const computeLostRate = ({ good, lost, share, sinceMs }: Loss): number =>
  (share * (good + lost)) / Math.max(1, sinceMs);

/** True if the symptom shows that work has ended well without writing what it usually writes to a database. */
export const losesWrites = ({
  caught: { counted },
  isMaterial,
}: Pick<CaughtSymptom, 'caught' | 'isMaterial'>): boolean =>
  counted.isWrite === true && (isMaterial || counted.isCallFailure === true);

/** True if the loss consists of the errors of the handler that has the dead letters. Both must be of one service. */
export const isErrorOfHandler = ({ form, route }: LossSymptom, { loss }: DeadLettersSymptom): boolean =>
  (form === 'failed' || form === 'caught') && [loss.handler, loss.counted?.operation].includes(route);
