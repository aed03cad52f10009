/**
 * Parses and validates the messages of a watch stream.
 *
 * A pulse of 10,000 members has 5 MB and comes every second. It is read in slices, so that requests are served in between.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { jsonIn } from '@muster/base';
import { describeIssues, pulseSchema, type WatchMessage, watchMessageSchema } from '@muster/contracts';
import { upgradeWatchMessage } from '@muster/upgrade';
import { z } from 'zod';

export type ReadMessage = WatchMessage | { readonly kind: 'unreadable'; readonly reason: string };

/** Compiling the schemas takes about 0.3 s and 10 MiB, which pays only for the messages of a hundred members or more. */
const COMPILED_FROM_CHARACTERS = 64 * 1024;
const compile = () => ({ message: z.compile(watchMessageSchema), readings: z.compile(z.array(pulseSchema)) });
let compiledOnce: ReturnType<typeof compile> | undefined;
const compiled = (): ReturnType<typeof compile> => (compiledOnce ??= compile());
/** The readings of about 500 members. */
const SLICE_CHARACTERS = 256 * 1024;
const LIST_OPENING = '"pulses":[';
const LIST_CLOSING = ']}';
const BETWEEN_READINGS = '},{"nodeId":';

export function readMessage(text: string): ReadMessage {
  const json = jsonIn(text);
  if (json === undefined) return { kind: 'unreadable', reason: `not JSON: ${text.slice(0, 80)}` };
  const schema = text.length < COMPILED_FROM_CHARACTERS ? watchMessageSchema : compiled().message;
  const parsed = schema.safeParse(json);
  return parsed.success
    ? upgradeWatchMessage(parsed.data)
    : { kind: 'unreadable', reason: describeIssues(parsed.error).slice(0, 300) };
}

export const isLongPulse = (text: string): boolean =>
  text.length > SLICE_CHARACTERS && text.startsWith('{"kind":"pulse"');

/**
 * Gives the same result as `readMessage`. A slice that is cut anywhere but between two readings is no valid list. The
 * text is then read in one piece, and so is a pulse that does not end with its readings.
 */
export async function readLongPulse(text: string): Promise<ReadMessage> {
  const start = text.indexOf(LIST_OPENING) + LIST_OPENING.length;
  const end = text.length - LIST_CLOSING.length;
  const pulse = readMessage(text.slice(0, start) + text.slice(end));
  if (pulse.kind !== 'pulse') return readMessage(text);
  for (let from = start; from < end;) {
    const between = text.indexOf(BETWEEN_READINGS, from + SLICE_CHARACTERS);
    const comma = between === -1 ? end : between + 1;
    const readings = compiled().readings.safeParse(jsonIn(`[${text.slice(from, comma)}]`));
    if (!readings.success) return readMessage(text);
    for (const reading of readings.data) pulse.pulses.push(reading);
    from = comma + 1;
    await nextTurn();
  }
  return pulse;
}
