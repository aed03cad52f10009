/** Turns the body of an OTLP request into records, either all or none. */
import type { LogRecord } from '@muster/contracts';
import { AppError } from '@muster/observability';
import { ReceivedBody } from '../intake/received-body.js';
import { charsOf, newRecord } from '../publish/new-record.js';
import { parseJson } from '../reader/json.js';
import { decodeRequest } from './decode-request.js';
import { readRequest } from './read-request.js';

export interface OtlpContext {
  readonly nowUnixMs: number;
  readonly producerId: string;
  /** A larger request could never be published, so its sender must not try it again. */
  readonly recordsMax: number;
}

/** Every record repeats the attributes of its resource, so records can be far larger than their request. */
const CHARS_MAX = 16_000_000;
/** The attributes that can name the source, in order of preference. */
const SOURCES = ['k8s.pod.name', 'host.name', 'service.instance.id'];

export function otlpRecords(
  body: Buffer | ReceivedBody,
  { nowUnixMs, producerId, recordsMax }: OtlpContext,
): LogRecord[] {
  const records: LogRecord[] = [];
  let chars = 0;
  try {
    for (const reading of readRequest(requestOf(body), { nowUnixMs, isLocal: false })) {
      if (records.length === recordsMax) throw tooLarge(`${recordsMax} records (producer.inFlightMax)`);
      chars += charsOf(reading);
      if (chars > CHARS_MAX)
        throw tooLarge(`${CHARS_MAX} characters, with the attributes of the resource in each record`);
      const source = SOURCES.map((name) => reading.attributes[name]).find(Boolean);
      records.push(newRecord(reading, { nowUnixMs, producerId, source, service: 'otlp', isCut: false }));
    }
  } catch (error) {
    if (error instanceof AppError) throw error;
    const form = body instanceof ReceivedBody ? 'JSON' : 'protobuf';
    throw new AppError('BAD_REQUEST', `the body cannot be read as OTLP logs in ${form}: ${(error as Error).message}`, {
      statusCode: 400,
      cause: error,
    });
  }
  return records;
}

function requestOf(body: Buffer | ReceivedBody): unknown {
  if (!(body instanceof ReceivedBody)) return decodeRequest(body);
  const parsed = parseJson(body.text);
  if (parsed.kind === 'rejected') throw new Error(`it is ${parsed.reason}`);
  return parsed.value;
}

const tooLarge = (limit: string): AppError =>
  new AppError('BODY_TOO_LARGE', `the request has more than ${limit}: send smaller batches`, { statusCode: 413 });
