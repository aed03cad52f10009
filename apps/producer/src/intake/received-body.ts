/** Decompresses request bodies within the limits on size and memory, and converts their text to UTF-8. */
import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { promisify } from 'node:util';
import { brotliDecompress, gunzip, inflate, inflateRaw, zstdDecompress } from 'node:zlib';
import { getBOMEncoding } from '@exodus/bytes/encoding.js';
import { LogThrottle, unmappedIp } from '@muster/base';
import { AppError, type Claim, roomToBuild, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { errorCode } from '../error-code.js';
import { SMALL_BODY_BYTES, workBytesOf } from '../publish/publish-request.js';
import { decodeText, encodingOf } from '../reader/encoding.js';

export class ReceivedBody {
  constructor(
    /** Decompressed; text is in UTF-8. */
    readonly bytes: Buffer,
    /** `lines` for a type that promises a record per line. */
    readonly form: 'json' | 'lines' | 'protobuf',
    /** Waits until the request may take this much more memory. */
    readonly claim: (bytes: number) => Promise<unknown> = () => Promise.resolve(),
    /** For the sender, if some bytes could not be decoded. */
    readonly warning?: string,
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

export const PROTOBUF_TYPE = 'application/x-protobuf';

/** The assumed compression ratio. A body that expands more waits until there is memory for the largest allowed body. */
const RATIO_USUAL = 16;
/** A body that is not in UTF-8 is converted as a whole, to up to three times its size. Bytes. */
const CONVERTED_BYTES_MAX = 8 * 1024 * 1024;
const UTF8_MARK_BYTES = 3;
const UNDECODED =
  'the body has bytes that cannot be decoded: send UTF-8, or name the encoding in Content-Type, as in charset=windows-1252';

type Unpack = (body: Buffer, options: { readonly maxOutputLength: number }) => Promise<Buffer>;

const gunzipped: Unpack = promisify(gunzip);
const inflated: Unpack = promisify(inflate);
const inflatedRaw: Unpack = promisify(inflateRaw);

/**
 * For decoders with a large window, which the sender chooses: brotli fills up to 16 MiB before it gives a first byte,
 * whatever the limit on its output. That memory is in no claim, so only one such decoder exists at a time.
 */
function oneAtATime(unpack: Unpack): Unpack {
  let last: Promise<unknown> = Promise.resolve();
  return (body, options) => {
    const unpacking = last.then(() => unpack(body, options));
    last = unpacking.then(
      () => undefined,
      () => undefined,
    );
    return unpacking;
  };
}

/** By `Content-Encoding`. */
export const UNPACKERS: Readonly<Record<string, Unpack>> = {
  gzip: gunzipped,
  'x-gzip': gunzipped,
  // Some clients send raw deflate (RFC 9110, section 8.4.1.2). In the standard form, byte 0 has the low nibble 8.
  deflate: (body, options) => ((body[0] ?? 0) % 16 === 8 ? inflated : inflatedRaw)(body, options),
  br: oneAtATime(promisify(brotliDecompress)),
  zstd: oneAtATime(promisify(zstdDecompress)),
};

/** Bodies that announce a length above the limit are refused before they are read. */
export function receiveBodies(app: NestFastifyApplication, bodyBytesMax: number): void {
  const server = app.getHttpAdapter().getInstance();
  const { logger } = app.get<ServiceHost>(SERVICE_HOST);
  const throttle = new LogThrottle();
  server.removeContentTypeParser('application/json');
  for (const [types, form] of [
    [[PROTOBUF_TYPE], 'protobuf'],
    [['application/json'], 'json'],
    [LINE_TYPES, 'lines'],
  ] as const)
    app.useBodyParser([...types], { bodyLimit: bodyBytesMax }, async (request: object, body: Buffer) => {
      const { raw } = request as { readonly raw: IncomingMessage };
      const { bytes, room } = await unpacked(raw, body, bodyBytesMax);
      const { plain, isDamaged } =
        form === 'protobuf' ? { plain: bytes, isDamaged: false } : utf8Of(bytes, raw.headers['content-type'] ?? '');
      const admitted = isDamaged ? throttle.admit(UNDECODED, performance.now()) : null;
      if (admitted !== null) logger.warn({ from: unmappedIp(raw.socket.remoteAddress), ...admitted }, UNDECODED);
      room.resize(workBytesOf(plain.length));
      return new ReceivedBody(plain, form, (more) => roomToBuild(raw, more), isDamaged ? UNDECODED : undefined);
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

async function unpacked(
  request: IncomingMessage,
  body: Buffer,
  bodyBytesMax: number,
): Promise<{ readonly bytes: Buffer; readonly room: Claim }> {
  const packing = (request.headers['content-encoding'] ?? 'identity').trim().toLowerCase();
  if (packing === 'identity') return { bytes: body, room: await roomToBuild(request, workBytesOf(body.length)) };
  const unpack = Object.hasOwn(UNPACKERS, packing) ? UNPACKERS[packing] : undefined;
  if (unpack === undefined)
    throw new AppError(
      'UNSUPPORTED_MEDIA_TYPE',
      `Content-Encoding is ${JSON.stringify(packing.slice(0, 60))}: one of ${Object.keys(UNPACKERS).join(', ')} is taken`,
      { statusCode: 415 },
    );
  const usualBytes = Math.min(bodyBytesMax, Math.max(SMALL_BODY_BYTES, RATIO_USUAL * body.length));
  for (const maxOutputLength of new Set([usualBytes, bodyBytesMax])) {
    const room = await roomToBuild(request, workBytesOf(maxOutputLength));
    try {
      return { bytes: await unpack(body, { maxOutputLength }), room };
    } catch (error) {
      room.release();
      if (errorCode(error) !== 'ERR_BUFFER_TOO_LARGE')
        throw new AppError('BAD_REQUEST', `the body is not in ${packing}, as its header says: ${String(error)}`, {
          statusCode: 400,
          cause: error,
        });
    }
  }
  throw tooLarge('more bytes when it is unpacked', bodyBytesMax);
}

const CHARSET = /;\s*charset\s*=\s*"?([^\s;"]+)/i;

function utf8Of(bytes: Buffer, contentType: string): { readonly plain: Buffer; readonly isDamaged: boolean } {
  const charset = CHARSET.exec(contentType)?.[1] ?? 'utf-8';
  const marked = getBOMEncoding(bytes);
  const encoding = marked ?? encodingOf(charset);
  if (encoding === null)
    throw new AppError('UNSUPPORTED_MEDIA_TYPE', `charset is ${JSON.stringify(charset)}: send UTF-8`, {
      statusCode: 415,
    });
  // UTF-8 is decoded record by record, so that a large body is never in memory twice.
  if (encoding === 'utf-8')
    return {
      plain: bytes.subarray(marked === null ? 0 : UTF8_MARK_BYTES),
      isDamaged: !isUtf8(bytes) || bytes.includes(0),
    };
  if (bytes.length > CONVERTED_BYTES_MAX)
    throw new AppError(
      'BODY_TOO_LARGE',
      `the body is not in UTF-8 and has ${bytes.length} bytes, at most ${CONVERTED_BYTES_MAX} are converted: send UTF-8`,
      { statusCode: 413 },
    );
  const { text, isDamaged } = decodeText(bytes, encoding);
  return { plain: Buffer.from(text), isDamaged };
}
