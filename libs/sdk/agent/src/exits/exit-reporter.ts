/** Sends the last words of a member, or of a program that ends before it is one. */
import type { Beat, Ending, ExitReport } from '@muster/contracts';
import type { CoordinatorList } from '../lane/coordinator-list.js';
import type { EngineHost } from '../engine/engine-host.js';
import { type ExitDelivery, sendExit } from '../engine/send-exit.js';
import type { AgentOptions } from '../options/options.js';
import { safely } from '../hooks/guards.js';
import { ownEnvironment } from '../identity/environment.js';
import { originIn } from '../identity/origin.js';
import { seedsIn } from '../identity/preloaded.js';

export interface ExitingMember
  extends Pick<ExitReport, 'nodeId' | 'incarnation'>, Pick<Beat, 'tags'>, Pick<ExitDelivery, 'token'> {
  readonly options: AgentOptions;
  readonly state: string;
  readonly coordinators: CoordinatorList;
}

/** Null for an orderly end: the member was leaving, or the program finished without ever joining. */
function deliveryOf(
  { state, coordinators, token, options, tags, ...identity }: ExitingMember,
  ending: Ending,
): ExitDelivery<ExitReport> | null {
  const isAtStart = state === 'idle' || state === 'starting';
  if (isAtStart ? ending.code === 0 : state !== 'running') return null;
  const origin = { version: tags['version'], tags: originIn(tags) };
  const report = { ...identity, ...origin, service: options.service, isAtStart, ...ending };
  return { report, coordinators: coordinators.urls, seeds: seedsIn(options), token, tls: options.tls };
}

/** For this process, which is exiting: it returns when the report is sent. */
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
