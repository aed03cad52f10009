/** The answer to `GET /cluster/recording`. See `docs/guides/recordings.md`. */
import { z } from 'zod';

export const recordingPageSchema = z.object({
  format: z.int().min(1),
  /** Pages belong together only while this stays the same. */
  recorderId: z.string(),
  /** What decides when problems close, and when the receiver of that name is notified. */
  settings: z.object({ receiver: z.string(), closeAfterMs: z.number(), waitMs: z.number(), repeatMs: z.number() }),
  /** Each holds whole lines of JSON, as gzip in base64. None if that time is no longer kept. */
  chunks: z.array(z.string()),
  /** The value of `after` for the next page; null on the last. */
  next: z.int().nullable(),
});
export type RecordingPage = z.infer<typeof recordingPageSchema>;
