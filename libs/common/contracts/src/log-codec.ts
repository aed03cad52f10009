/** Encodes and decodes log records as JSON. Decoding tries the fast reader first, then the schema. */
import { decode, type Decoded, encode, type Format } from './decoded.js';
import { readLog } from './log-reader.js';
import { type LogInput, logInputSchema, type LogRecord, logRecordSchema } from './log-record.js';

/** Attributes are bounded by the bytes of the whole record alone; `encodeLog` throws `BUS_RECORD_TOO_LARGE`. */
export const LOG_FORMAT: Format<LogRecord> = {
  name: 'log record',
  version: 1,
  schema: logRecordSchema,
  read: readLog,
  bytesMax: 262_144,
};
export const LOG_INPUT_FORMAT: Format<LogInput> = {
  name: 'log input',
  version: 1,
  schema: logInputSchema,
  bytesMax: 262_144,
};
export const encodeLog = (record: LogRecord): Uint8Array => encode(LOG_FORMAT, record);
export const decodeLog = (bytes: Uint8Array): Decoded<LogRecord> => decode(LOG_FORMAT, bytes);
