/**
 * Finds the procedures of a tRPC request and their outcomes, in its URL and its answer. tRPC itself is not hooked, because
 * its ES modules and the bundles of Next.js cannot be reached.
 */
import type { ServerResponse } from 'node:http';
import { createRequire } from 'node:module';
import { jsonIn, pathOf } from '@muster/base';
import { classOfStatus, copyText } from '@muster/counting';
import { type Fields, fieldsOf, safely } from '../hooks/guards.js';
import { refusalWith } from '../observe/faults.js';
import { OPERATIONS_MAX, type Operation, type Outcome } from './operations.js';
import { OwnSources } from './own-sources.js';

/** tRPC 11 marks its answers in the header `Vary`. Version 10 is recognised by its URLs, and then by the body. */
const TRPC_URL = /\/trpc\/|[?&]batch=1(?:&|$)/;
const BATCH = /[?&]batch=1(?:&|$)/;
const PROCEDURE = /^[\w$-]{1,64}(?:\.[\w$-]{1,64}){0,8}$/;
/** Only this much of an answer is kept until its end. */
const BYTES_MAX = 1_000_000;
/** The status of a success says all, so its first bytes need only show that it comes from tRPC. */
const HEAD_BYTES = 512;
const INTERNAL_ERROR = -32_603;
/** Other APIs answer with `result` too, and their paths may end in a user's data, so the whole envelope must fit. */
const SUCCESS = /^\[?\{(?:"id":null,)?"result":\{(?:"data"|"type"|\})/;
/** Matches the line of a streamed batch that says how the call with this index has ended. superjson wraps each line. */
const STREAMED = /^(?:\{"json":)?\[(\d+),0,\[\[(\{"(?:result|error)":.*)$/gm;
/** Matches a key whose value is a procedure or a router, as in `list: publicProcedure` or `cart: t.router(`. */
const ROUTER_KEY = /([\w$]{1,64}) ?: ?(?:\(0, ?)?[\w$.]{0,64}(?:[pP]rocedure|[rR]outer)\b/g;
const NAMES_MAX = 10_000;
const SOURCES_EVERY_MS = 1000;

/** A client can put any text into the URL, so a name is shown only with evidence that the program has that procedure. */
class ProcedureNames {
  private readonly called = new Set<string>();
  private readonly keys = new Set<string>();
  private readonly sources = new OwnSources();
  private readAtMs = -Infinity;

  add(path: string): void {
    if (this.called.size < NAMES_MAX && !this.called.has(path)) this.called.add(copyText(path));
  }

  has(path: string): boolean {
    const isKnown = (): boolean => this.called.has(path) || path.split('.').every((key) => this.keys.has(key));
    if (isKnown() || performance.now() - this.readAtMs < SOURCES_EVERY_MS) return isKnown();
    this.readAtMs = performance.now();
    for (const code of this.sources.next())
      for (const [, key = ''] of code.matchAll(ROUTER_KEY))
        if (this.keys.size < NAMES_MAX) this.keys.add(copyText(key));
    return isKnown();
  }
}

const names = new ProcedureNames();

export class TrpcAnswer {
  private readonly pieces: Buffer[] = [];
  private bytes = 0;

  private constructor(
    private readonly url: string,
    private readonly response: ServerResponse,
  ) {}

  /** Returns null unless the answer may be one of tRPC. A subscription, which is a stream of events, is not read. */
  static begin(url: string, response: ServerResponse): TrpcAnswer | null {
    const mayBeTrpc = TRPC_URL.test(url) || String(response.getHeader('vary')).includes('trpc-');
    return mayBeTrpc && response.getHeader('content-type') !== 'text/event-stream'
      ? new TrpcAnswer(url, response)
      : null;
  }

  add(piece: string | Buffer): void {
    const bytesMax = this.response.statusCode === 200 && !this.isStreamed ? HEAD_BYTES : BYTES_MAX;
    if (this.bytes >= bytesMax) return;
    const kept = typeof piece === 'string' ? Buffer.from(piece.slice(0, bytesMax)) : piece.subarray(0, bytesMax);
    this.pieces.push(kept);
    this.bytes += kept.length;
  }

  /** Lists the calls that the answer tells of. One whose procedure is not known to exist gets the name of the route. */
  listOperations(route: string): Operation[] {
    const last = pathOf(this.url).split('/').at(-1) ?? '';
    const paths = (safely(() => decodeURIComponent(last)) ?? '').split(',', OPERATIONS_MAX);
    const results = this.readResults(paths.length);
    const hasSuccess = results.some((result) => result?.error === undefined);
    return paths.flatMap((path, at) => {
      const result = results[at];
      if (result === undefined) return [];
      const outcome = result.error === undefined ? {} : judge(result.error, this.response.statusCode);
      // Beside a success, the request's context was made, so only a procedure that exists can fail.
      const exists = result.error === undefined || (hasSuccess && outcome.failure !== undefined);
      if (exists && PROCEDURE.test(path)) names.add(path);
      if (PROCEDURE.test(path) && names.has(path)) return { name: `procedure ${path}`, isOpen: false, ...outcome };
      return outcome.refusal?.status === 404 ? [] : { name: route, isOpen: false, ...outcome };
    });
  }

  private get isStreamed(): boolean {
    const { headers } = this.response.req;
    return headers['trpc-accept'] !== undefined || headers.accept === 'application/jsonl';
  }

  /** Returns the envelope of each call, by its index in the batch. It is empty if the body is not one of tRPC. */
  private readResults(count: number): (Fields | undefined)[] {
    const text = this.readText();
    const isBatch = BATCH.test(this.url);
    if (this.response.statusCode === 200 && SUCCESS.test(text) && isBatch === text.startsWith('['))
      return Array.from({ length: count }, () => ({}));
    if (this.response.statusCode === 200) return readStream(text, count);
    const isEnvelope = (entry: Fields): boolean => 'result' in entry || 'code' in unwrap(entry.error);
    const entries = [jsonIn(text)].flat().map(fieldsOf);
    return entries.length === count && entries.every(isEnvelope) ? entries : [];
  }

  private readText(): string {
    const body = Buffer.concat(this.pieces);
    if (body[0] !== 0x1f) return body.toString();
    // zlib is loaded only here, because it takes memory and few programs need it.
    const { constants, gunzipSync } = createRequire(import.meta.url)('node:zlib') as typeof import('node:zlib');
    // The flush accepts a body whose end was not kept.
    const options = { finishFlush: constants.Z_SYNC_FLUSH, maxOutputLength: BYTES_MAX };
    return safely(() => gunzipSync(body, options).toString()) ?? '';
  }
}

/** superjson puts a value below the key `json`. */
const unwrap = (value: unknown): Fields => fieldsOf(fieldsOf(value).json ?? value);

function readStream(text: string, count: number): (Fields | undefined)[] {
  const results: Fields[] = [];
  for (const { 0: line, 1: index, 2: envelope = '' } of text.matchAll(STREAMED)) {
    if (Number(index) >= count) continue;
    const isError = envelope.startsWith('{"error"');
    results[Number(index)] = isError ? fieldsOf(fieldsOf(fieldsOf(unwrap(jsonIn(line))[2])[0])[0]) : {};
  }
  return results;
}

/** An error formatter may remove the call's status. The code of JSON-RPC then tells a fault of the server. */
function judge(shape: unknown, statusOfAnswer: number): Outcome {
  const { message, code, data } = unwrap(shape);
  const fallback = code === INTERNAL_ERROR ? 500 : statusOfAnswer;
  const status = Number(fieldsOf(data).httpStatus ?? fallback);
  const error = { name: 'TRPCError', message };
  const refusal = refusalWith(status, error);
  return refusal ? { refusal } : { failure: { class: classOfStatus(status) ?? 'other', code: String(status), error } };
}
