/** Maps the coordinator's settings to the options of its observer. */
import type { ObserverOptions } from '@muster/evidence';
import { detectorConfig } from '@muster/failure-detector';
import { SCORE_DEFAULTS } from '@muster/health-score';
import type { CoordinatorConfig } from '../config.js';

/** How long a probe may take. Milliseconds. */
const PROBE_LIMIT_MS = { local: 500, lan: 500, wan: 1500 } as const;

export function observerOptions(
  config: CoordinatorConfig,
): Omit<ObserverOptions, 'nodeId' | 'membership' | 'partitionOf'> {
  const { failure, phi, hung, brake, heartbeat } = config;
  return {
    membersMax: config.coordinator.membersMax,
    detector: detectorConfig({
      preset: failure.preset,
      phiThreshold: phi.threshold,
      failureTimeoutMs: failure.timeoutMs,
    }),
    score: SCORE_DEFAULTS,
    intervalMs: heartbeat.intervalMs,
    rules: {
      failureTimeoutMs: failure.timeoutMs,
      hungTimeoutMs: hung.timeoutMs,
      brakeFraction: brake.fraction,
      brakeHoldMs: brake.holdMs,
      probeTimeLimitMs: PROBE_LIMIT_MS[failure.preset],
    },
  };
}
