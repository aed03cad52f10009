/** Encodes and decodes beats as JSON. Decoding tries the fast reader first, then the schema. */
import { readBeat } from './beat-reader.js';
import { type Beat, beatSchema } from './beat.js';
import { decode, type Decoded, decodeJson, encode, type Format, isValid } from './decoded.js';

/** The size limit fits every valid beat, even with each character escaped. */
export const BEAT_FORMAT: Format<Beat> = {
  name: 'beat',
  version: 1,
  schema: beatSchema,
  read: readBeat,
  bytesMax: 131_072,
};
/** Maximum number of JSON values in a beat or a lane message. The largest beat has about 1,100. */
export const BEAT_VALUES_MAX = 2000;

export const encodeBeat = (beat: Beat): Uint8Array => encode(BEAT_FORMAT, beat);
export const decodeBeat = (bytes: Uint8Array): Decoded<Beat> => decode(BEAT_FORMAT, bytes, BEAT_VALUES_MAX);
export const decodeBeatJson = (json: unknown): Decoded<Beat> => decodeJson(BEAT_FORMAT, json, BEAT_VALUES_MAX);

/**
 * Limit of invalid beats per request that get a detailed reason. Describing a fault costs 100 times as much as finding
 * it.
 */
const REASONS_MAX = 20;

/** The beats of one request, in order. */
export function decodeBeatsJson(values: readonly unknown[]): Decoded<Beat>[] {
  let faulty = 0;
  return values.map((json) => {
    if (faulty >= REASONS_MAX && readBeat(json) === null && !isValid(BEAT_FORMAT, json, BEAT_VALUES_MAX))
      return { kind: 'malformed', reason: `beat: not valid; only the first ${REASONS_MAX} such beats are explained` };
    const decoded = decodeBeatJson(json);
    if (decoded.kind !== 'ok') faulty++;
    return decoded;
  });
}
