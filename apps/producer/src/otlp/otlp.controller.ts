/** `POST /v1/logs`: logs by OTLP/HTTP, answered only when the bus has them all. */
import { Allow, ApiRefusals, AppError, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Body, Controller, HttpCode, Inject, Post, Res } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { z } from 'zod';
import type { ProducerConfig } from '../config.js';
import { PROTOBUF_TYPE, ReceivedBody } from '../intake/received-body.js';
import { LogPublisher } from '../publish/log-publisher.js';
import { publishRequest, RECORDS_MAX } from '../publish/publish-request.js';

@Controller('v1/logs')
export class OtlpController {
  constructor(
    @Inject(LogPublisher) private readonly publisher: LogPublisher,
    @Inject(SERVICE_HOST) private readonly host: ServiceHost,
  ) {}

  /** Success is an empty `ExportLogsServiceResponse`, in the encoding of the request. */
  @Post()
  @Allow('poster', ({ producer }: ProducerConfig) => producer.bodyBytesMax)
  @HttpCode(200)
  @ApiOperation({
    operationId: 'sendOtlpLogs',
    summary: 'Accepts log records by OTLP/HTTP.',
    description: 'The body is an `ExportLogsServiceRequest`. If one record is invalid, none is taken.',
    requestBody: {
      required: true,
      content: {
        [PROTOBUF_TYPE]: { schema: { type: 'string', format: 'binary' } },
        'application/json': {
          schema: {
            type: 'object',
            properties: { resourceLogs: { type: 'array', nullable: true, items: { type: 'object' } } },
            additionalProperties: true,
            anyOf: [{ required: ['resourceLogs'] }, { maxProperties: 0 }],
          },
        },
      },
    },
  })
  @ApiOkResponse({
    description: 'The bus has every record. A request in protobuf gets an empty body.',
    standardSchema: z.object({}),
  })
  @ApiRefusals({
    400: 'The body cannot be read as OTLP logs.',
    413: 'The request is too large: send smaller batches.',
    415: 'The content type or the encoding is unknown.',
    503: 'The bus is unavailable or full: try again after Retry-After.',
    504: 'The bus did not answer in time: it may or may not have stored the records.',
  })
  async take(
    @Body() body: unknown,
    @Res({ passthrough: true }) reply: { type(type: string): unknown },
  ): Promise<Buffer> {
    if (!(body instanceof ReceivedBody))
      throw new AppError('UNSUPPORTED_MEDIA_TYPE', `send Content-Type: ${PROTOBUF_TYPE} or application/json`, {
        statusCode: 415,
      });
    const { otlpRecords } = await import('./otlp-records.js');
    const context = { nowUnixMs: Date.now(), producerId: this.host.nodeId, recordsMax: RECORDS_MAX };
    const { bytes, claim } = body;
    const records = () => otlpRecords(body, context);
    await publishRequest(this.publisher, { origin: 'otlp', bytes: bytes.length, records, claim });
    const isJson = body.form !== 'protobuf';
    reply.type(isJson ? 'application/json' : PROTOBUF_TYPE);
    return Buffer.from(isJson ? '{}' : '');
  }
}
