/** Reports why a member exits, or why a program exits before it has become a member. */
import type { Beat, Ending, ExitReport } from '@muster/contracts';
import type { CoordinatorList } from '../lane/coordinator-list.js';
import type { EngineHost } from '../engine/engine-host.js';
import { type ExitDelivery, sendExit } from '../engine/send-exit.js';
import type { AgentOptions } from '../options/options.js';
import { safely } from '../hooks/guards.js';
import { ownEnvironment } from '../identity/environment.js';
import { originIn } from '../identity/origin.js';
import { seedsOf } from '../identity/coordinator-source.js';

export interface ExitingMember
  extends Pick<ExitReport, 'nodeId' | 'incarnation'>, Pick<Beat, 'tags'>, Pick<ExitDelivery, 'token'> {
  readonly options: AgentOptions;
  readonly state: string;
  readonly coordinators: CoordinatorList;
}

/** Builds the exit report. Returns null for an orderly end: a member that was leaving, or code 0 before joining. */
function deliveryOf(
  { state, coordinators, token, options, tags, ...identity }: ExitingMember,
  ending: Ending,
): ExitDelivery<ExitReport> | null {
  const isAtStart = state === 'idle' || state === 'starting';
  if (isAtStart ? ending.code === 0 : state !== 'running') return null;
  const origin = { version: tags['version'], tags: originIn(tags) };
  const report = { ...identity, ...origin, service: options.service, isAtStart, ...ending };
  return { report, coordinators: coordinators.urlsInUse, seeds: seedsOf(options), token, tls: options.tls };
}

/** Reports the exit of this very process. It blocks until the report is sent, because the process is exiting. */
export function reportOwnExit(member: ExitingMember, ending: Ending, engine: EngineHost): void {
  const delivery = deliveryOf(member, ending);
  if (delivery !== null)
    engine.sendExit({ ...delivery, report: { ...delivery.report, environment: safely(ownEnvironment) } });
}

export async function reportExit(member: ExitingMember, ending: Ending): Promise<void> {
  if (member.state === 'idle') await member.coordinators.start();
  const delivery = deliveryOf(member, ending);
  if (delivery !== null) await sendExit(delivery);
}
