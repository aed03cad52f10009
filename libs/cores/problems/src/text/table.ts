/** One row for each kind of cause. The compiler refuses a kind without one. */
import { capital, formatNames } from '@muster/explain';
import type { Cause, CauseOf } from '../links/cause.js';
import type { Row } from './description.js';
import { group, job, unconsumed } from './of-consumers.js';
import { back, crash, damped, limit, lost, marked, notReady, shortage, stalls, weak } from './of-members.js';
import { backlog, bus, kafka } from './of-muster.js';
import { absent, external, rejected, rise } from './of-outcomes.js';
import { check, place, zone } from './of-places.js';
import { slowdown } from './of-slowdowns.js';
import { dns, egress } from './of-steps.js';
import {
  brokers,
  callers,
  cycle,
  dependencyFails,
  dropped,
  messages,
  oneCaller,
  restart,
  unanswered,
  virtualHosts,
  wrongAddress,
} from './of-targets.js';
import { client, handler, version, work } from './of-work.js';

const recovery: Row<CauseOf<'recovery'>> = ({ problem }, _, { recovering }) => {
  const { cause, service, openedAtUnixMs } = problem;
  const who = `${formatNames(recovering.map(({ name }) => name))} ${recovering.length === 1 ? 'is' : 'are'}`;
  const what = cause === undefined || cause.kind === 'unknown' ? 'this failure' : `the failure of ${cause.name}`;
  return {
    kind: 'back',
    title: `${who} recovering from ${what}`,
    reason: `${capital(what)} is no longer seen.`,
    advice: 'Wait. Whatever does not recover is reported by itself.',
    cause,
    service,
    group: problem.group,
    zone: problem.zone,
    openedAtUnixMs,
  };
};

export const TABLE: { readonly [K in Cause['kind']]: Row<CauseOf<K>> } = {
  dependency: dependencyFails,
  dropped,
  brokers,
  'virtual-hosts': virtualHosts,
  dns,
  egress,
  address: wrongAddress,
  unanswered,
  restart,
  messages,
  callers,
  connection: oneCaller,
  cycle,
  zone,
  place,
  check,
  work,
  rise,
  rejected,
  absent,
  external,
  version,
  handler,
  client,
  slow: slowdown,
  crash,
  damped,
  stalls,
  lost,
  marked,
  back,
  'not-ready': notReady,
  weak,
  limit,
  shortage,
  unconsumed,
  group,
  job,
  bus,
  kafka,
  backlog,
  recovery,
};
