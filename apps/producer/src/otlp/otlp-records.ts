/** Turns the body of an OTLP request into records, one at a time. */
import type { LogRecord } from '@muster/contracts';
import { openRequest } from '@muster/otlp';
import { AppError } from '@muster/service-host';
import type { ReceivedBody } from '../intake/received-body.js';
import { charsOf, newRecord } from '../publish/new-record.js';
import { readRequest } from './read-request.js';

export interface OtlpContext {
  readonly nowUnixMs: number;
  readonly producerId: string;
  readonly recordsMax: number;
}

/** Every record repeats the attributes of its resource, so records can be far larger than their request. */
const CHARS_MAX = 32_000_000;
/** Resources and scopes in one request. */
const GROUPS_MAX = 100_000;
/** The attributes that can name the source, in order of preference. */
const SOURCES = ['k8s.pod.name', 'host.name', 'service.instance.id'];

/** Yields null for the request, and for each resource and scope. Throws at the first fault; then none of the records may be used. */
export function* otlpRecords(
  { bytes, form }: ReceivedBody,
  { nowUnixMs, producerId, recordsMax }: OtlpContext,
): Generator<LogRecord | null> {
  let [records, groups, chars] = [0, 0, 0];
  try {
    const request = openRequest('logs', form === 'protobuf' ? form : 'json', bytes);
    // Each level of JSON is a scan of the whole body. Without a pause between them, a large one stalls the process.
    yield null;
    for (const reading of readRequest(request, { nowUnixMs, isLocal: false })) {
      if (reading === null) {
        if (++groups > GROUPS_MAX) throw tooLarge(`${GROUPS_MAX} resources and scopes`);
        yield null;
        continue;
      }
      if (++records > recordsMax) throw tooLarge(`${recordsMax} records`);
      chars += charsOf(reading);
      if (chars > CHARS_MAX)
        throw tooLarge(`${CHARS_MAX} characters, with the attributes of the resource in each record`);
      const source = SOURCES.map((name) => reading.attributes[name]).find(Boolean);
      yield newRecord(reading, { nowUnixMs, producerId, source, service: 'otlp', isCut: false });
    }
  } catch (error) {
    if (error instanceof AppError) throw error;
    const name = form === 'protobuf' ? form : 'JSON';
    throw new AppError('BAD_REQUEST', `the body cannot be read as OTLP logs in ${name}: ${(error as Error).message}`, {
      statusCode: 400,
      cause: error,
    });
  }
}

const tooLarge = (limit: string): AppError =>
  new AppError('BODY_TOO_LARGE', `the request has more than ${limit}: send smaller batches`, { statusCode: 413 });
