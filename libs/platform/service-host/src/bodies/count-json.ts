/** Counts like `surveyJson`, but in the bytes of a body: its text would be a second copy, also of one that is refused. */
import { JSON_NESTING_MAX } from '@muster/contracts';
import { AppError } from '../app-error.js';

const [QUOTE, COMMA, BACKSLASH] = [0x22, 0x2c, 0x5c];

/** The number of values in UTF-8 JSON, which need not be valid. Throws 413 for too many, and 400 for deep nesting. */
export function countJson(bytes: Uint8Array, valuesMax: number): number {
  let [depth, values] = [0, 1];
  for (let at = 0; at < bytes.length && values <= valuesMax; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) {
      for (at++; at < bytes.length && bytes[at] !== QUOTE; at++) if (bytes[at] === BACKSLASH) at++;
    } else if (byte === COMMA) values++;
    else if (byte === 0x5d || byte === 0x7d) depth--;
    else if (byte === 0x5b || byte === 0x7b) {
      values++;
      if (++depth > JSON_NESTING_MAX)
        throw new AppError('BAD_REQUEST', `the body is nested more than ${JSON_NESTING_MAX} levels deep`, {
          statusCode: 400,
        });
    }
  }
  if (values <= valuesMax) return values;
  throw new AppError('BODY_TOO_LARGE', `the body has more than ${valuesMax} values: send less per request`, {
    statusCode: 413,
  });
}
