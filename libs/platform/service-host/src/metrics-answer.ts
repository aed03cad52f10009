/** Writes the answer to `/metrics` in parts, because the whole text of a large cluster would hold up the event loop. */
import type { ServerResponse } from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { promisify } from 'node:util';
import { constants, gzip } from 'node:zlib';
import type { Registry } from 'prom-client';
import { chooseEncoding } from './choose-encoding.js';

interface Readable {
  /** A metric with many samples offers them in parts, each of which has the form that `get` returns. */
  readonly listParts?: () => Iterable<object>;
}

/** prom-client has this method, but declares only those that find a metric by its name. */
type Formatter = { getMetricsAsString(metric: object): Promise<string> };

/** The longest stretch of work before the event loop gets a turn. Milliseconds. */
const TURN_MS = 10;
const HELP_AND_TYPE = /^.*\n.*\n/;

async function* formatMetrics(registry: Registry): AsyncGenerator<string> {
  const formatter = registry as unknown as Formatter;
  for (const metric of registry.getMetricsAsArray()) {
    const parts = (metric as Readable).listParts?.() ?? [undefined];
    let isFirst = true;
    for (const part of parts) {
      const text = `${await formatter.getMetricsAsString(part === undefined ? metric : { get: () => part })}\n`;
      yield isFirst ? text : text.replace(HELP_AND_TYPE, '');
      isFirst = false;
    }
  }
}

/** Rejects before anything is sent if a metric cannot be read. */
export async function sendMetrics(registry: Registry, response: ServerResponse): Promise<void> {
  const chunks: Buffer[] = [];
  let turnMs = performance.now();
  for await (const text of formatMetrics(registry)) {
    chunks.push(Buffer.from(text));
    if (performance.now() - turnMs > TURN_MS) turnMs = await nextTurn().then(() => performance.now());
  }
  const isGzip = chooseEncoding(response.req.headers['accept-encoding'], ['gzip']) !== null;
  const plain = Buffer.concat(chunks);
  const body = isGzip ? await promisify(gzip)(plain, { level: constants.Z_BEST_SPEED }) : plain;
  const headers = { 'Content-Type': registry.contentType, Vary: 'Accept-Encoding' };
  response.writeHead(200, { ...headers, ...(isGzip && { 'Content-Encoding': 'gzip' }) }).end(body);
}
