/**
 * Parses JSON bodies as Fastify does, but counts first: deep nesting or millions of values would block the service for
 * seconds, or exhaust its heap. Other content types are refused, because any web page can send text and forms.
 */
import type { IncomingMessage } from 'node:http';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { countJson } from './bodies/count-json.js';
import { builtBytesOf, roomToBuild } from './bodies/held-bodies.js';

type Done = (error: Error | null, body?: unknown) => void;

/** Values in one body. The largest bodies of Muster's own programs, pieces of a backup, have fewer than 200,000. */
const VALUES_MAX = 300_000;

/** A service that reads JSON in its own way removes this parser first. */
export function readJsonBodies(app: NestFastifyApplication, bodyLimit: number): void {
  const server = app.getHttpAdapter().getInstance();
  const parse = server.getDefaultJsonParser('error', 'error');
  server.removeContentTypeParser('text/plain');
  app.useBodyParser('application/json', { bodyLimit }, (request, body: Buffer, done: Done) => {
    const incoming = request as Parameters<typeof parse>[0];
    admit(incoming.raw, body).then(() => parse(incoming, body.toString('utf8'), done), done);
  });
}

async function admit(request: IncomingMessage, body: Buffer): Promise<void> {
  await roomToBuild(request, builtBytesOf(body.length, countJson(body, VALUES_MAX)));
}
