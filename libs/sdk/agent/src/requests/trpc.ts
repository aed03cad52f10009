/**
 * Finds the procedures of a tRPC request and their outcomes, in its URL and its answer. tRPC itself is not hooked, because
 * its ES modules and the bundles of Next.js cannot be reached.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { jsonIn, pathOf } from '@muster/base';
import { classOfStatus, copyText } from '@muster/counting';
import { fieldsOf, safely } from '../hooks/guards.js';
import { refusalWith } from '../observe/faults.js';
import { AnswerBody } from './answer-body.js';
import { OPERATIONS_MAX, type Operation, type Outcome } from './operations.js';
import { OwnSources } from './own-sources.js';
import { type Ending, readEndings, unwrap } from './trpc-envelopes.js';

/** tRPC 11 marks its answers in the header `Vary`. Version 10 is recognised by its URLs, and then by the body. */
const TRPC_URL = /\/trpc\/|[?&]batch=1(?:&|$)/;
const BATCH = /[?&]batch=1(?:&|$)/;
const PROCEDURE = /^[\w$-]{1,64}(?:\.[\w$-]{1,64}){0,8}$/;
const INTERNAL_ERROR = -32_603;
/** tRPC answers a batch with this status if its calls have ended differently. */
const MULTI_STATUS = 207;
const ERROR_EVENT = 'event: serialized-error';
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

/** Describes an `Exchange`, as far as it is read here. */
interface Exchange {
  readonly url: string;
  readonly request: Pick<IncomingMessage, 'headers'>;
  readonly response: Pick<ServerResponse, 'statusCode'>;
  headerOfAnswer(name: string): string;
}

export class TrpcAnswer {
  /** A subscription may last for days, so nothing is kept of it until it sends an error. */
  private body: AnswerBody | undefined;

  private constructor(
    private readonly exchange: Exchange,
    /** True if the answer has the header by which tRPC 11 marks it. */
    private readonly isMarked: boolean,
    private readonly isSubscription: boolean,
  ) {}

  /** Returns null unless the answer may be one of tRPC. */
  static begin(exchange: Exchange): TrpcAnswer | null {
    const isMarked = exchange.headerOfAnswer('vary').includes('trpc-');
    if (!isMarked && !TRPC_URL.test(exchange.url)) return null;
    return new TrpcAnswer(exchange, isMarked, exchange.headerOfAnswer('content-type') === 'text/event-stream');
  }

  add(piece: string | Buffer): void {
    if (!this.isSubscription || piece.includes(ERROR_EVENT))
      this.body ??= new AnswerBody(this.exchange.headerOfAnswer('content-encoding'));
    this.body?.add(piece);
  }

  /** Lists the calls that the answer tells of. One whose procedure is not known to exist gets the name of the route. */
  listOperations(route: string): Operation[] {
    const last = pathOf(this.exchange.url).split('/').at(-1) ?? '';
    const paths = (safely(() => decodeURIComponent(last)) ?? '').split(',', OPERATIONS_MAX);
    const endings = this.listEndings(paths.length);
    const hasSuccess = endings.some(({ is }) => is === 'succeeded');
    return endings.flatMap((ending, at) => {
      const path = paths[at] ?? '';
      const outcome: Outcome =
        ending.is === 'failed'
          ? judge(ending.shape, this.exchange.response.statusCode)
          : { isUnknown: ending.is === 'unknown' };
      // Beside a success, the request's context was made, so only a procedure that exists can fail.
      const exists = ending.is === 'succeeded' || (hasSuccess && outcome.failure !== undefined);
      if (exists && PROCEDURE.test(path)) names.add(path);
      if (PROCEDURE.test(path) && names.has(path)) return { name: `procedure ${path}`, isOpen: false, ...outcome };
      return outcome.refusal?.status === 404 ? [] : { name: route, isOpen: false, ...outcome };
    });
  }

  /** A list from tRPC is a batch even if the URL does not say so, because a middleware may have rewritten the URL. */
  private isBatch(text: string): boolean {
    return BATCH.test(this.exchange.url) || (this.isMarked && text.startsWith('['));
  }

  /** Returns an empty list if the answer is not one of tRPC, so that its status decides. */
  private listEndings(count: number): Ending[] {
    const { body, exchange } = this;
    if (body === undefined) return [];
    const text = body.read();
    if (this.isSubscription) {
      const [, data = ''] = /^data: (.*)$/m.exec(text?.split(ERROR_EVENT)[1] ?? '') ?? [];
      return [{ is: 'failed', shape: jsonIn(data) }];
    }
    const { statusCode } = exchange.response;
    const endings = text === undefined ? undefined : readEndings(text, count, this.isBatch(text), statusCode);
    if (endings !== undefined) return endings;
    const { headers } = exchange.request;
    const isStreamed = headers['trpc-accept'] !== undefined || headers.accept === 'application/jsonl';
    const hidesEndings = statusCode === MULTI_STATUS || (statusCode === 200 && isStreamed && this.isMarked);
    // Unless it streams, tRPC sends a 200 only if all calls have succeeded, which also holds for a body too large to read.
    const isLargeSuccess = statusCode === 200 && this.isMarked && (text === undefined || body.isCut);
    if (!hidesEndings && !isLargeSuccess) return [];
    return Array.from({ length: count }, () => ({ is: hidesEndings ? 'unknown' : 'succeeded' }));
  }
}

/** An error formatter may remove the call's status. The code of JSON-RPC then tells a fault of the server. */
function judge(shape: unknown, statusOfAnswer: number): Outcome {
  const { message, code, data } = unwrap(shape);
  const fallback = code === INTERNAL_ERROR || code === undefined ? 500 : statusOfAnswer;
  const status = Number(fieldsOf(data).httpStatus ?? fallback);
  const error = { name: 'TRPCError', message };
  const refusal = refusalWith(status, error);
  return refusal ? { refusal } : { failure: { class: classOfStatus(status) ?? 'other', code: String(status), error } };
}
