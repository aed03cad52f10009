import { encode as encodeByOthers } from '@msgpack/msgpack';
import { coordinateCodec } from './coordinate.js';

const payloadOf = (fields: unknown, version = 1): Buffer => Buffer.concat([Buffer.of(version), encodeByOthers(fields)]);
const coordinate = { positionMs: [500, -250], heightMs: 125, adjustmentMs: -62.5, error: 0.75 };

test('a coordinate travels in seconds', () => {
  const fields = { Adjustment: -0.0625, Error: 0.75, Height: 0.125, Vec: [0.5, -0.25] };
  expect(coordinateCodec.decode(payloadOf(fields))).toEqual(coordinate);
  expect(coordinateCodec.decode(coordinateCodec.encode(coordinate))).toEqual(coordinate);
});

test.each([
  ['another version', payloadOf({}, 2)],
  ['no map', payloadOf([1])],
  ['text for a number', payloadOf({ Height: 'high' })],
  ['text in the position', payloadOf({ Vec: ['far'] })],
  ['a missing end', coordinateCodec.encode(coordinate).subarray(0, 20)],
])('a payload with %s is no coordinate', (_, payload) => {
  expect(coordinateCodec.decode(payload)).toBeNull();
});
