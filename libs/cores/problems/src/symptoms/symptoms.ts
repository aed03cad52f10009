/** All that is worse than usual now. */
import type { Context } from '../topology/topology.js';
import { ofCalls, ofClients } from './of-calls.js';
import { ofGroups, ofUnconsumed } from './of-consumers.js';
import { ofExternalHosts } from './of-external-hosts.js';
import { ofJobs } from './of-jobs.js';
import { ofCrashes, ofMembers, ofShortage, ofVersion } from './of-members.js';
import { ofMuster } from './of-muster.js';
import { ofAbsence, ofRejections, ofRises } from './of-outcomes.js';
import { ofSlowWork } from './of-slow-work.js';
import { ofHandlers, ofWork } from './of-work.js';
import { only, type Symptom } from './symptom.js';

export function symptomsOf(context: Context): Symptom[] {
  const ofServices = context.topology.services.flatMap((service) =>
    [
      ofMembers,
      ofShortage,
      ofVersion,
      ofWork,
      ofHandlers,
      ofClients,
      ofSlowWork,
      ofRises,
      ofRejections,
      ofAbsence,
    ].flatMap((of): readonly Symptom[] => of(service, context)),
  );
  const all = [...ofServices, ...ofCrashes(context), ...ofUnconsumed(context), ...ofGroups(context)];
  const calls = ofCalls(context, all);
  return [
    ...all,
    ...calls,
    ...ofExternalHosts(only('calls', calls), context),
    ...ofJobs(context),
    ...ofMuster(context),
  ];
}
