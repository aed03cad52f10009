/** Says, for a process that is not a member, under which identity its reports are sent and where they go. */
import { hostname } from 'node:os';
import type { Ending, ExitReport } from '@muster/contracts';
import type { ExitDelivery } from '../engine/send-exit.js';
import { safely } from '../hooks/guards.js';
import { ownEnvironment } from '../identity/environment.js';
import { defaultNodeId, incarnationAt } from '../identity/incarnation.js';
import { originIn, originTagsOf } from '../identity/origin.js';
import { seedsOf } from '../identity/coordinator-source.js';
import { versionOf } from '../identity/version.js';
import { type AgentOptions, coordinatorUrl } from '../options/options.js';

export type Sender = ExitDelivery<Pick<ExitReport, 'nodeId' | 'service' | 'incarnation' | 'version' | 'tags'>>;

export function senderOf(options: AgentOptions, bootUnixMs = Date.now()): Sender {
  const { service, coordinators = [], token, tls } = options;
  const version = versionOf(options);
  return {
    report: {
      nodeId: options.nodeId ?? defaultNodeId(service, hostname()),
      service,
      incarnation: incarnationAt(bootUnixMs, Math.random()),
      version,
      tags: originIn({ ...originTagsOf(options, version), ...options.tags }),
    },
    coordinators: typeof coordinators === 'function' ? [] : coordinators.map(coordinatorUrl),
    seeds: seedsOf(options),
    token: (typeof token === 'function' ? token() : token)?.trim(),
    tls,
  };
}

export const failedStartOf = (sender: Sender, ending: Ending & Pick<ExitReport, 'run'>): ExitDelivery<ExitReport> => ({
  ...sender,
  report: { ...sender.report, isAtStart: true, environment: safely(ownEnvironment), ...ending },
});
