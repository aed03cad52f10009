/** Stands in for a backend of OpenTelemetry, and saves what it gets for the command line's quick tests. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { ROOT } from '@muster/test-cluster';
import { until } from '@muster/testing';
import { rewriteTexts } from './rewrite-texts.js';

const FOLDER = join(ROOT, 'apps', 'cli', 'testdata', 'exports');
export const WAIT_MS = 240_000;
const BATCH_DELAY_MS = 500;
const GRPC_FRAME_BYTES = 5;

export interface Recorded {
  /** The name of its file. */
  readonly name: string;
  /** The scene is complete when the exports hold this text so many times. */
  readonly until: readonly [text: string, times: number];
}

export const exportingTo = (endpoint: string, service: string): Record<string, string> => ({
  OTEL_SERVICE_NAME: service,
  OTEL_EXPORTER_OTLP_ENDPOINT: endpoint,
  OTEL_METRICS_EXPORTER: 'none',
  OTEL_LOGS_EXPORTER: 'none',
  OTEL_BSP_SCHEDULE_DELAY: String(BATCH_DELAY_MS),
});

/** Saves one export: in protobuf, several exports in a row are one that has all their spans. */
export async function record(scene: Recorded, folder: string, received: Buffer[], play: () => Promise<unknown>) {
  received.length = 0;
  await play();
  const [text, times] = scene.until;
  const isComplete = (): boolean => Buffer.concat(received).toString().split(text).length > times;
  await until(`the spans of ${scene.name} have come`, isComplete, WAIT_MS);
  // A related span may end a moment later, and come with the next batch.
  await pause(3 * BATCH_DELAY_MS);
  const file = gzipSync(rewriteTexts(Buffer.concat(received), (given) => withoutMachine(given, folder)));
  writeFileSync(join(FOLDER, `${scene.name}.pb.gz`), file);
  console.log(`${scene.name}: ${file.length} bytes`);
}

export const ask = (url: string, body?: object): Promise<string> =>
  fetch(url, {
    ...(body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(WAIT_MS),
  }).then((answer) => answer.text());

const withoutMachine = (text: string, folder: string): string =>
  text
    .replace(new RegExp(`(?<=^|@)${hostname()}$`), 'host')
    .replaceAll(folder, '/app')
    .replace(/[^\s"]*(?<!\/app\/venv)\/lib\/python3/g, '/usr/lib/python3')
    .replace(/^\/.*\/bin\/java$/, '/usr/bin/java');

/** Resolves with the endpoint of a backend that takes uncompressed traces. */
export async function listen(isGrpc: boolean, received: Buffer[], cleanup: AsyncDisposableStack): Promise<string> {
  const take = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    received.push((await buffer(request)).subarray(isGrpc ? GRPC_FRAME_BYTES : 0));
    response.setHeader('content-type', request.headers['content-type'] ?? '');
    if (isGrpc) response.addTrailers({ 'grpc-status': '0' });
    response.end(Buffer.alloc(isGrpc ? GRPC_FRAME_BYTES : 0));
  };
  const server = isGrpc ? createHttp2Server() : createServer();
  server.addListener('request', (request: IncomingMessage, response: ServerResponse) => void take(request, response));
  cleanup.defer(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
