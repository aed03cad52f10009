/**
 * A bus that delivers the beats of the gateway's own agent directly, because an agent opens no lane to its own process.
 * The other gateways see them through the backend.
 */
import { type Beat, decodeBeat, type MessageBus } from '@muster/contracts';

export function ownBeats(take: (beat: Beat) => void): MessageBus {
  const sinceUnixMs = Date.now();
  return {
    kind: 'embedded',
    publish: async (_, records) => {
      for (const { value } of records) {
        const beat = value === null ? null : decodeBeat(value);
        if (beat?.kind === 'ok') take(beat.value);
      }
    },
    ensureTopics: () => Promise.resolve(),
    subscribe: () => Promise.reject(new Error('there is no bus to read from')),
    status: () => ({ state: 'up', detail: '', sinceUnixMs }),
    close: () => Promise.resolve(),
  };
}
