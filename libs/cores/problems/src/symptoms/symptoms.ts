/** All that is worse than usual now. */
import type { Context } from '../topology/topology.js';
import { ofCalls, ofClients } from './of-calls.js';
import { ofGroups, ofUnconsumed } from './of-consumers.js';
import { ofJobs } from './of-jobs.js';
import { ofCrashes, ofMembers, ofShortage, ofVersion } from './of-members.js';
import { ofMuster } from './of-muster.js';
import { ofSlowWork } from './of-slow-work.js';
import { ofHandlers, ofWork } from './of-work.js';
import type { Symptom } from './symptom.js';

export function symptomsOf(context: Context): Symptom[] {
  const ofServices = context.topology.services.flatMap((service) =>
    [ofMembers, ofShortage, ofVersion, ofWork, ofHandlers, ofClients, ofSlowWork].flatMap((of): readonly Symptom[] =>
      of(service, context),
    ),
  );
  const all = [...ofServices, ...ofCrashes(context), ...ofUnconsumed(context), ...ofGroups(context)];
  return [...all, ...ofCalls(context, all), ...ofJobs(context), ...ofMuster(context)];
}
