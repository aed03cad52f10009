/** Finds the symptoms of work that ends well and still goes wrong: errors that the application catches or logs. */
import { type CaughtError, HANDFUL } from '@muster/reports';
import { convertToUnixMs, getFreshReport } from '../input/facts.js';
import { isHiddenFault } from '../input/fault.js';
import type { Context, Service } from '../topology/topology.js';
import type { CaughtSymptom } from './symptom.js';

/** A service gets at most this many symptoms for caught errors, because a few are enough to find the cause. */
const CAUGHT_MAX = 64;

export function findCaughtSymptoms(service: Service, { facts, past }: Context): CaughtSymptom[] {
  const { reports } = facts;
  const errors = reports?.baselines.get(service.name)?.errors.listCaught(reports.nowMs) ?? [];
  if (reports === undefined || errors.length === 0) return [];
  const { key } = service;
  // While such a problem is open, a member that has just replaced another need not prove the error again.
  const isReported = isHiddenFault(past.findProblem(key)?.faultKind);
  return errors
    .filter((caught) => caught.tally.failed >= HANDFUL && !isRetriedWrite(caught))
    .flatMap((caught): CaughtSymptom | [] => {
      const member = service.expected.find(({ nodeId }) => nodeId === caught.nodeId);
      if (member === undefined || getFreshReport(member, facts) === undefined) return [];
      // If a server fails, that server is the problem, and the caught error only shows the harm.
      const isMaterial = !caught.counted.isCallFailure && (caught.isEstablished || (isReported && caught.isKnownFault));
      const sinceUnixMs = convertToUnixMs(reports.nowMs - caught.sinceMs, facts);
      return { kind: 'caught', key, service, member, caught, isMaterial, sinceUnixMs };
    })
    .sort((a, b) => Number(b.isMaterial) - Number(a.isMaterial) || b.caught.tally.failed - a.caught.tally.failed)
    .slice(0, CAUGHT_MAX);
}

/**
 * True for an operation whose server fails. Only the route that has gone on without the write shows a loss, because a
 * timer that writes in the background usually tries again.
 */
const isRetriedWrite = ({ to, counted }: CaughtError): boolean => to !== undefined && counted.isCallFailure === true;

/** True if the symptom shows that work has ended well without writing what it usually writes to a database. */
export const losesWrites = ({ caught: { counted }, isMaterial }: CaughtSymptom): boolean =>
  counted.isWrite === true && (isMaterial || counted.isCallFailure === true);
