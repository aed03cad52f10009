/** Decompresses request bodies within the size limit and decodes their charset. `items` parses the text. */
import type { IncomingHttpHeaders } from 'node:http';
import { promisify } from 'node:util';
import { brotliDecompress, gunzip, inflate, inflateRaw, zstdDecompress } from 'node:zlib';
import { AppError } from '@muster/observability';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { errorCode } from '../error-code.js';
import { decoderOf, decodeText } from '../reader/encoding.js';

export class ReceivedBody {
  constructor(
    readonly text: string,
    /** True for a type that promises a record per line. */
    readonly isLines: boolean,
  ) {}
}

/** Content types that log shippers use for one record per line. */
export const LINE_TYPES = [
  'application/x-ndjson',
  'application/ndjson',
  'application/jsonl',
  'application/x-jsonl',
  'application/jsonlines',
  'application/x-jsonlines',
  'application/json-lines',
  'application/x-ldjson',
  'application/stream+json',
  'application/vnd.serilog.clef',
];

/** A body of this type stays a `Buffer`. */
export const PROTOBUF_TYPE = 'application/x-protobuf';

interface Asked {
  readonly headers: IncomingHttpHeaders;
}

type Unpack = (body: Buffer, options: { readonly maxOutputLength: number }) => Promise<Buffer>;

const gunzipped: Unpack = promisify(gunzip);
const inflated: Unpack = promisify(inflate);
const inflatedRaw: Unpack = promisify(inflateRaw);

/** By `Content-Encoding`. */
export const UNPACKERS: Readonly<Record<string, Unpack>> = {
  gzip: gunzipped,
  'x-gzip': gunzipped,
  // Some clients send raw deflate (RFC 9110, section 8.4.1.2). In the standard form, byte 0 has the low nibble 8.
  deflate: (body, options) => ((body[0] ?? 0) % 16 === 8 ? inflated : inflatedRaw)(body, options),
  br: promisify(brotliDecompress),
  zstd: promisify(zstdDecompress),
};

/** Bodies that announce a length above the limit are refused before they are read. */
export function receiveBodies(app: NestFastifyApplication, bodyBytesMax: number): void {
  const server = app.getHttpAdapter().getInstance();
  server.removeContentTypeParser('application/json');
  const bytesOf = ({ headers }: Asked, body: Buffer): Promise<Buffer> =>
    unpacked(body, (headers['content-encoding'] ?? 'identity').trim().toLowerCase(), bodyBytesMax);
  app.useBodyParser(PROTOBUF_TYPE, { bodyLimit: bodyBytesMax }, bytesOf);
  for (const [types, isLines] of [
    [['application/json'], false],
    [LINE_TYPES, true],
  ] as const)
    app.useBodyParser([...types], { bodyLimit: bodyBytesMax }, async (request: Asked, body: Buffer) => {
      const bytes = await bytesOf(request, body);
      return new ReceivedBody(textOf(bytes, request.headers['content-type'] ?? ''), isLines);
    });
  server.addHook('onRequest', (request, _reply, done) => {
    const bytes = Number(request.headers['content-length'] ?? 0);
    if (bytes <= bodyBytesMax) done();
    else done(tooLarge(`${bytes} bytes`, bodyBytesMax));
  });
}

const tooLarge = (size: string, bodyBytesMax: number): AppError =>
  new AppError(
    'BODY_TOO_LARGE',
    `the body has ${size}, at most ${bodyBytesMax} are taken: send fewer records per request, or raise producer.bodyBytesMax`,
    { statusCode: 413 },
  );

async function unpacked(body: Buffer, packing: string, bodyBytesMax: number): Promise<Buffer> {
  if (packing === 'identity') return body;
  const unpack = Object.hasOwn(UNPACKERS, packing) ? UNPACKERS[packing] : undefined;
  if (unpack === undefined)
    throw new AppError(
      'UNSUPPORTED_MEDIA_TYPE',
      `Content-Encoding is ${JSON.stringify(packing.slice(0, 60))}: one of ${Object.keys(UNPACKERS).join(', ')} is taken`,
      { statusCode: 415 },
    );
  try {
    return await unpack(body, { maxOutputLength: bodyBytesMax });
  } catch (error) {
    if (errorCode(error) === 'ERR_BUFFER_TOO_LARGE') throw tooLarge('more bytes when it is unpacked', bodyBytesMax);
    throw new AppError('BAD_REQUEST', `the body is not in ${packing}, as its header says: ${String(error)}`, {
      statusCode: 400,
      cause: error,
    });
  }
}

const CHARSET = /;\s*charset\s*=\s*"?([^\s;"]+)/i;

function textOf(bytes: Buffer, contentType: string): string {
  const charset = CHARSET.exec(contentType)?.[1];
  // Detect the encoding even if it is declared as UTF-8: most clients declare that without checking.
  const decoder = charset === undefined || /^utf-?8$/i.test(charset) ? null : decoderOf(charset);
  if (decoder === null && charset !== undefined && !/^utf-?8$/i.test(charset))
    throw new AppError('UNSUPPORTED_MEDIA_TYPE', `charset is ${JSON.stringify(charset)}: send UTF-8`, {
      statusCode: 415,
    });
  return decodeText(bytes, decoder).text;
}
