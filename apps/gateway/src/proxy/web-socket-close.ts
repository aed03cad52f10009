/**
 * The one WebSocket frame that a gateway writes itself: that an endpoint is going away (RFC 6455, 5.5.1 and 7.4.1). Pure.
 */

const GOING_AWAY = 1001;
/** The FIN bit and the `close` opcode. */
const CLOSE = 0x88;
const MASKED = 0x80;

/** Frames to a client are unmasked. Frames to a server need a mask of four unpredictable bytes (5.1). */
export function closeFrame(mask: Uint8Array | null): Buffer {
  const payload = [GOING_AWAY >> 8, GOING_AWAY & 0xff];
  if (mask === null) return Buffer.from([CLOSE, payload.length, ...payload]);
  return Buffer.from([
    CLOSE,
    MASKED | payload.length,
    ...mask.subarray(0, 4),
    ...payload.map((byte, index) => byte ^ (mask[index] ?? 0)),
  ]);
}
