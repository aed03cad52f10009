/** Sends exports to a backend by OTLP over gRPC. The message is already framed, so plain HTTP/2 suffices. */
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { systemTimers } from '@muster/base';
import type { ClientTls } from '@muster/net';
import type { OtlpExport, OtlpSignal } from '../otlp-export.js';
import { attemptOf } from './grpc-status.js';
import { ANSWER_BYTES_READ, countRejected } from './partial-success.js';
import { passedHeaders } from './passed-headers.js';
import { ANSWER_MS_MAX, type Attempt, type Sender } from './sender.js';

const METHODS: Readonly<Record<OtlpSignal, string>> = {
  traces: '/opentelemetry.proto.collector.trace.v1.TraceService/Export',
  metrics: '/opentelemetry.proto.collector.metrics.v1.MetricsService/Export',
  logs: '/opentelemetry.proto.collector.logs.v1.LogsService/Export',
};

/** A flag for compression and a length stand before each message. */
const FRAME_BYTES = 5;

export class GrpcSender implements Sender {
  private session: ClientHttp2Session | null = null;

  constructor(
    private readonly origin: URL,
    private readonly tls: ClientTls,
  ) {}

  send({ signal, headers, body }: OtlpExport): Promise<Attempt> {
    return new Promise((resolve, reject) => {
      const session = this.connected();
      const call = session.request({
        ...passedHeaders(headers),
        ':method': 'POST',
        ':path': METHODS[signal],
        te: 'trailers',
        'grpc-timeout': `${ANSWER_MS_MAX}m`,
      });
      // A silent connection may be dead without a sign, so the next attempt gets a new one.
      const giveUp = (): void => {
        reject(new Error(`no answer within ${ANSWER_MS_MAX} ms`));
        session.destroy();
      };
      const deadline = systemTimers.wakeAfter(ANSWER_MS_MAX, giveUp, { holdsProcess: false });
      const answer: IncomingHttpHeaders = {};
      let message = Buffer.alloc(0);
      const conclude = (): void => {
        const attempt = attemptOf(answer);
        resolve(
          attempt.outcome === 'taken'
            ? { ...attempt, rejectedCount: countRejected(message.subarray(FRAME_BYTES)) }
            : attempt,
        );
      };
      const note = (received: IncomingHttpHeaders): void => {
        Object.assign(answer, received);
        if (received['grpc-status'] === undefined) return;
        // The last part of the message may still wait in the stream.
        while (call.read() !== null);
        conclude();
        // A backend may answer before it has read the whole message, and the rest would then wait for ever.
        call.close();
      };
      call.on('response', note).on('trailers', note).on('error', reject);
      call.on('close', () => {
        deadline.cancel();
        conclude();
      });
      call.on('data', (chunk: Buffer) => {
        if (message.length < ANSWER_BYTES_READ) message = Buffer.concat([message, chunk]);
      });
      call.end(body);
    });
  }

  close(): void {
    this.session?.destroy();
  }

  private connected(): ClientHttp2Session {
    if (this.session !== null && !this.session.closed && !this.session.destroyed) return this.session;
    const session = connect(this.origin, this.origin.protocol === 'https:' ? this.tls.connectOrThrow() : {});
    // Each call that is under way gets the connection's error too, and reports it.
    session.on('error', () => undefined);
    session.unref();
    this.session = session;
    return session;
  }
}
