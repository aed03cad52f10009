/** Keeps network coordinates current: ours goes out with acks, and each direct ack is a measurement. */
import { isPlausible, updated } from './coordinates.js';
import type { Member } from './members.js';
import type { State } from './state.js';

export const NO_PAYLOAD = new Uint8Array();
/** Measurements kept for each member. The shortest counts, because a busy event loop only adds time. */
const SAMPLES = 3;
/** Larger clusters spend more bytes on exchanges, so only a share of their acks carries the coordinate. */
const EVERY_ACK_MEMBERS_MAX = 100;
const LARGE_CLUSTER_SHARE = 0.25;

export function ackPayload({ settings, coordinate, clusterSize }: State): Uint8Array {
  if (clusterSize > EVERY_ACK_MEMBERS_MAX && settings.random() >= LARGE_CLUSTER_SHARE) return NO_PAYLOAD;
  return settings.coordinates?.encode(coordinate) ?? NO_PAYLOAD;
}

export function measured(state: State, member: Member, payload: Uint8Array, rttMs: number): void {
  const { coordinates, random } = state.settings;
  if (coordinates === null || payload.length === 0) return;
  const coordinate = coordinates.decode(payload);
  if (coordinate === null || !isPlausible(coordinate))
    return state.report({ kind: 'bad-coordinate', name: member.name });
  const samplesMs = [rttMs, ...(member.path?.samplesMs ?? [])].slice(0, SAMPLES);
  member.path = { coordinate, samplesMs };
  state.coordinate = updated(state.coordinate, coordinate, Math.min(...samplesMs), random);
}
