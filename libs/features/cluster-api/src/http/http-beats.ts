/** Decodes the beats of a request, full ones and small ones. */
import { systemTimers, type Timers } from '@muster/base';
import { fullBeat, type KnownNode } from '@muster/checks';
import { type Beat, decodeBeatsJson, type Decoded, decodeSmallBeat, isSmallBeat } from '@muster/contracts';

/** Limit of invalid small beats per request that get a detailed reason. */
const REASONS_MAX = 20;

/** One result for each value, in order. `known` looks up the senders of small beats. */
export function decodeHttpBeats(
  values: readonly unknown[],
  known: (nodeId: string) => KnownNode,
  timers: Timers = systemTimers,
): Decoded<Beat>[] {
  const now = { ms: timers.nowMs(), unixMs: timers.nowUnixMs() };
  const refused = new Map<number, Decoded<Beat>>();
  const completed = values.map((value, at) => {
    if (!isSmallBeat(value) || refused.size >= REASONS_MAX) return value;
    const small = decodeSmallBeat(value);
    if (small.kind === 'ok') return fullBeat(small.value, known(small.value.nodeId), now);
    refused.set(at, small);
    return null;
  });
  return decodeBeatsJson(completed).map((beat, at) => refused.get(at) ?? beat);
}
