/**
 * Collects the symptoms of the whole cluster for one evaluation. Each `of-*.ts` file finds the symptoms of one area.
 */
import type { Context, Service } from '../topology/topology.js';
import { findCallSymptoms, findClientSymptoms } from './of-calls.js';
import { findGroupSymptoms, findUnconsumedSymptoms } from './of-consumers.js';
import { findExternalSymptoms } from './of-external-hosts.js';
import { findJobSymptoms, findMissedSymptoms, findRunSymptoms } from './of-jobs.js';
import { findLossSymptoms } from './of-losses.js';
import { findCrashSymptoms, findMemberSymptoms, findShortageSymptoms, findVersionSymptoms } from './of-members.js';
import { findMusterSymptoms } from './of-muster.js';
import { findUnheldSymptoms } from './of-partitions.js';
import { findSlowSymptoms } from './of-slow-work.js';
import { findWithheldSymptoms } from './of-withheld.js';
import { findHandlerSymptoms, findWorkSymptoms } from './of-work.js';
import { filterByKind, type Symptom } from './symptom.js';

/** Each of these functions is called once for every service, and returns symptoms of that service. */
const SERVICE_FINDERS: readonly ((service: Service, context: Context) => readonly Symptom[])[] = [
  findMemberSymptoms,
  findShortageSymptoms,
  findVersionSymptoms,
  findWorkSymptoms,
  findHandlerSymptoms,
  findClientSymptoms,
  findSlowSymptoms,
  findLossSymptoms,
];

export function findSymptoms(context: Context): Symptom[] {
  const symptoms = [
    ...context.topology.services.flatMap((service) => SERVICE_FINDERS.flatMap((find) => find(service, context))),
    ...findCrashSymptoms(context),
    ...findUnconsumedSymptoms(context),
    ...findGroupSymptoms(context),
    ...findUnheldSymptoms(context),
    ...findWithheldSymptoms(context),
  ];
  const callSymptoms = findCallSymptoms(context, symptoms);
  return [
    ...symptoms,
    ...callSymptoms,
    ...findExternalSymptoms(filterByKind('calls', callSymptoms), context),
    ...findJobSymptoms(context),
    ...findRunSymptoms(context),
    ...findMissedSymptoms(context),
    ...findMusterSymptoms(context),
  ];
}
