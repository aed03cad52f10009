/** Judges the causes in which a service's own process or settings make its calls and its work wait. */
import { CALLER_FAULTS } from '../links/by-caller.js';
import { blameVersion } from './suspects.js';
import type { Judge } from './verdict.js';

export const judgeThreadPool: Judge<'thread-pool'> = ({ service, members }) => ({
  kind: 'failing',
  fault: 'thread-pool',
  faultyService: service,
  members,
});

export const judgeCaller: Judge<'caller'> = ({ service, calls, mistake, rollout, isUnknown }) => ({
  kind: 'failing',
  fault: CALLER_FAULTS[mistake.fault],
  suspect: rollout && !isUnknown ? blameVersion(rollout, service.name) : undefined,
  faultyService: service,
  members: calls.calls.map(({ from }) => from),
});
