/** Bounds the memory of large answers that their clients have not read yet. Small answers are never refused. */
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { queriesExhausted } from '../database/query-queue.js';

const LARGE_CHARS_MIN = 256 * 1024;
const HELD_BYTES_MAX = 24 * 2 ** 20;
/** A client that takes nothing of a large answer for this long is disconnected. Milliseconds. */
const STALL_MS_MAX = 20_000;

export function holdAnswers(app: NestFastifyApplication): void {
  let heldBytes = 0;
  const server = app.getHttpAdapter().getInstance();
  server.addHook('onSend', (_request, { raw }, payload, done) => {
    if (typeof payload !== 'string' || payload.length < LARGE_CHARS_MIN || raw.destroyed) return done(null, payload);
    if (heldBytes >= HELD_BYTES_MAX) return done(queriesExhausted());
    // As a string, the answer would be held twice: on the heap, and encoded for the socket.
    const bytes = Buffer.from(payload);
    heldBytes += bytes.length;
    raw.once('close', () => (heldBytes -= bytes.length)).setTimeout(STALL_MS_MAX, () => raw.destroy());
    return done(null, bytes);
  });
}
