/** `POST /logs`: one record, an array of them, or one per line; answered only when the bus has them all. */
import {
  BusError,
  type LogRecord,
  logsAcceptedSchema,
  PARAMETER_SCHEMAS,
  queryParameter,
  serviceSchema,
} from '@muster/contracts';
import { Allow, ApiParameters, ApiRefusals, AppError, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Body, Controller, HttpCode, Inject, Post, Query } from '@nestjs/common';
import { ApiAcceptedResponse, ApiOperation } from '@nestjs/swagger';
import type { ProducerConfig } from '../config.js';
import { LogPublisher } from '../publish/log-publisher.js';
import { publishRequest } from '../publish/publish-request.js';
import { timeOrderedId } from '../publish/record-id.js';
import { LOGS_BODY, RULES } from './body-description.js';
import { itemsOf, type Refusal } from './items.js';
import { type IntakeContext, takeIn } from './log-input.js';
import { ReceivedBody } from './received-body.js';

export interface LogsAccepted {
  readonly accepted: number;
  /** Those of the first records, in the order of the request. */
  readonly ids: readonly string[];
  readonly warning?: string;
}

@Controller('logs')
export class LogsController {
  constructor(
    @Inject(LogPublisher) private readonly publisher: LogPublisher,
    @Inject(SERVICE_HOST) private readonly host: ServiceHost,
  ) {}

  @Post()
  @Allow('poster', ({ producer }: ProducerConfig) => producer.bodyBytesMax)
  @HttpCode(202)
  @ApiOperation({
    operationId: 'sendLogs',
    summary: 'Accepts log records.',
    description: RULES,
    requestBody: LOGS_BODY,
  })
  @ApiParameters(queryParameter('service', 'Service of the records that name none.', PARAMETER_SCHEMAS.service()))
  @ApiAcceptedResponse({
    description: 'The bus has every record; `ids` holds those of the first 10,000, in order.',
    standardSchema: logsAcceptedSchema,
  })
  @ApiRefusals({
    400: 'A record is at fault, named by index, field and value; nothing was accepted.',
    413: 'A record is too large, or the body is, before or after decompression.',
    415: 'The content type is not JSON, or the encoding is unknown.',
    503: 'The bus is unavailable or full; some records may be stored. Retry after Retry-After.',
    504: 'The bus did not answer in time: it may or may not have stored the records; send them again with ids of their own.',
  })
  async take(@Body() body: unknown, @Query('service') service: unknown): Promise<LogsAccepted> {
    const received = jsonOf(body);
    const items = itemsOf(received);
    if (items.kind !== 'items') throw errorOf(items, received);
    const context = this.contextOf(service);
    const records = (): Iterable<LogRecord> => orThrow(takeIn(items, context), received);
    try {
      const { bytes, claim, warning } = received;
      const { count, ids } = await publishRequest(this.publisher, {
        origin: 'http',
        bytes: bytes.length,
        records,
        claim,
      });
      return { accepted: count, ids, ...(warning !== undefined && { warning }) };
    } catch (error) {
      throw withAdvice(error);
    }
  }

  private contextOf(service: unknown): IntakeContext {
    return {
      nowUnixMs: Date.now(),
      producerId: this.host.nodeId,
      service: serviceOfQuery(service),
      newId: timeOrderedId,
    };
  }
}

function jsonOf(body: unknown): ReceivedBody {
  if (body === undefined || body === null) return new ReceivedBody(Buffer.alloc(0), 'json');
  if (body instanceof ReceivedBody && body.form !== 'protobuf') return body;
  // Any other body came from a default parser, for forms or plain text.
  const advice =
    body instanceof ReceivedBody
      ? 'this path takes JSON: send OTLP to /v1/logs'
      : 'records are JSON: send Content-Type: application/json';
  throw new AppError('UNSUPPORTED_MEDIA_TYPE', advice, { statusCode: 415 });
}

function* orThrow(records: Generator<LogRecord, Refusal | null>, body: ReceivedBody): Generator<LogRecord> {
  const refusal = yield* records;
  if (refusal !== null) throw errorOf(refusal, body);
}

const errorOf = ({ kind, reason }: Refusal, { warning }: ReceivedBody): AppError =>
  new AppError(
    kind === 'unreadable' ? 'BAD_REQUEST' : 'LOG_INPUT_INVALID',
    warning === undefined ? reason : `${reason}; ${warning}`,
    { statusCode: 400 },
  );

function serviceOfQuery(service: unknown): string | undefined {
  if (service === undefined) return undefined;
  const parsed = serviceSchema.safeParse(service);
  if (parsed.success) return parsed.data;
  const rule = parsed.error.issues[0]?.message ?? 'is no service';
  throw new AppError('LOG_INPUT_INVALID', `?service: is ${JSON.stringify(service).slice(0, 80)}: ${rule}`, {
    statusCode: 400,
  });
}

/** Adds advice to a retriable bus error. Its code still determines the status; see `docs/reference/errors.md`. */
export function withAdvice(error: unknown): unknown {
  if (!(error instanceof BusError) || !error.retriable) return error;
  const advice = 'try again; records that carry an id of their own are stored once however often they are sent';
  return new BusError(
    error.code,
    true,
    `${error.message.replace(`${error.code}: `, '')}; not acknowledged: ${advice}`,
    { cause: error },
  );
}
