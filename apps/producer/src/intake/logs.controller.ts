/** `POST /logs`: one record, an array of them, or one per line; answered only when the bus has them all. */
import { BusError, type LogRecord, serviceSchema } from '@muster/contracts';
import { AppError, SERVICE_HOST, type ServiceHost } from '@muster/observability';
import { Body, Controller, HttpCode, Inject, Post, Query } from '@nestjs/common';
import { LogPublisher } from '../publish/log-publisher.js';
import { timeOrderedId } from '../publish/record-id.js';
import { itemsOf } from './items.js';
import { takeIn } from './log-input.js';
import { ReceivedBody } from './received-body.js';

export interface LogsAccepted {
  readonly accepted: number;
  /** In the order of the request. */
  readonly ids: readonly string[];
}

@Controller('logs')
export class LogsController {
  constructor(
    @Inject(LogPublisher) private readonly publisher: LogPublisher,
    @Inject(SERVICE_HOST) private readonly host: ServiceHost,
  ) {}

  @Post()
  @HttpCode(202)
  async take(@Body() body: unknown, @Query('service') service: unknown): Promise<LogsAccepted> {
    const records = this.recordsOf(body, service);
    try {
      await this.publisher.publish(records, 'http');
    } catch (error) {
      throw withAdvice(error);
    }
    return { accepted: records.length, ids: records.map((record) => record.id) };
  }

  private recordsOf(body: unknown, service: unknown): readonly LogRecord[] {
    if (Buffer.isBuffer(body))
      throw new AppError('UNSUPPORTED_MEDIA_TYPE', 'this path takes JSON: send OTLP to /v1/logs', { statusCode: 415 });
    // Any other body came from a default parser, for forms or plain text.
    if (!(body instanceof ReceivedBody) && body !== undefined && body !== null)
      throw new AppError('UNSUPPORTED_MEDIA_TYPE', 'records are JSON: send Content-Type: application/json', {
        statusCode: 415,
      });
    const items = itemsOf(body ?? new ReceivedBody('', false));
    if (items.kind === 'unreadable') throw new AppError('BAD_REQUEST', items.reason, { statusCode: 400 });
    const nowUnixMs = Date.now();
    const context = {
      nowUnixMs,
      producerId: this.host.nodeId,
      service: serviceOfQuery(service),
      newId: () => timeOrderedId(nowUnixMs),
    };
    const intake = items.kind === 'rejected' ? items : takeIn(items, context);
    if (intake.kind === 'rejected') throw new AppError('LOG_INPUT_INVALID', intake.reason, { statusCode: 400 });
    return intake.records;
  }
}

function serviceOfQuery(service: unknown): string | undefined {
  if (service === undefined) return undefined;
  const parsed = serviceSchema.safeParse(service);
  if (parsed.success) return parsed.data;
  const rule = parsed.error.issues[0]?.message ?? 'is no service';
  throw new AppError('LOG_INPUT_INVALID', `?service: is ${JSON.stringify(service).slice(0, 80)}: ${rule}`, {
    statusCode: 400,
  });
}

/** Adds advice to a retriable bus error. Its code still determines the status; see `docs/errors.md`. */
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
