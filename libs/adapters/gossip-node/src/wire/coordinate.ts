/** A network coordinate as serf puts it into an ack: a version byte, then its fields in seconds. */
import type { CoordinateCodec } from '@muster/gossip';
import { Fields } from './fields.js';
import { Packer, Real, WireError } from './msgpack.js';

const VERSION = 1;
const seconds = (ms: number): Real => new Real(ms / 1000);

export const coordinateCodec: CoordinateCodec = {
  encode({ positionMs, heightMs, adjustmentMs, error }) {
    const fields = {
      Adjustment: seconds(adjustmentMs),
      Error: new Real(error),
      Height: seconds(heightMs),
      Vec: positionMs.map(seconds),
    };
    return Buffer.concat([Buffer.of(VERSION), Packer.pack(fields)]);
  },

  decode(payload) {
    if (payload[0] !== VERSION) return null;
    try {
      const fields = Fields.of(Buffer.from(payload.subarray(1)));
      const position = fields.list('Vec');
      if (!position.every((value) => typeof value === 'number')) return null;
      return {
        positionMs: position.map((value) => 1000 * value),
        heightMs: 1000 * fields.real('Height'),
        adjustmentMs: 1000 * fields.real('Adjustment'),
        error: fields.real('Error'),
      };
    } catch (error) {
      if (error instanceof WireError) return null;
      throw error;
    }
  },
};
