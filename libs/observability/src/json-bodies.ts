/**
 * Parses JSON bodies as Fastify does, but counts first: deep nesting or millions of values would block the service for
 * seconds, or exhaust its heap. Other content types are refused, because any web page can send text and forms.
 */
import type { IncomingMessage } from 'node:http';
import { JSON_NESTING_MAX, surveyJson } from '@muster/contracts';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { AppError } from './app-error.js';
import { builtBytesOf, roomToBuild } from './bodies/held-bodies.js';

type Done = (error: Error | null, body?: unknown) => void;

/** Values in one body. The largest bodies of Muster's own programs, pieces of a backup, have fewer than 300,000. */
const VALUES_MAX = 500_000;

/** A service that reads JSON in its own way removes this parser first. */
export function readJsonBodies(app: NestFastifyApplication, bodyLimit: number): void {
  const server = app.getHttpAdapter().getInstance();
  const parse = server.getDefaultJsonParser('error', 'error');
  server.removeContentTypeParser('text/plain');
  app.useBodyParser('application/json', { bodyLimit }, (request, body: Buffer, done: Done) => {
    const asked = request as Parameters<typeof parse>[0];
    admit(asked.raw, body).then(() => parse(asked, body.toString('utf8'), done), done);
  });
}

async function admit(request: IncomingMessage, body: Buffer): Promise<void> {
  // JSON's punctuation is ASCII, and Latin-1 is the cheapest decoding.
  const { isTooDeep, values } = surveyJson(body.toString('latin1'));
  if (isTooDeep)
    throw new AppError('BAD_REQUEST', `the body is nested more than ${JSON_NESTING_MAX} levels deep`, {
      statusCode: 400,
    });
  if (values > VALUES_MAX)
    throw new AppError('BODY_TOO_LARGE', `the body has more than ${VALUES_MAX} values: send less per request`, {
      statusCode: 413,
    });
  await roomToBuild(request, builtBytesOf(body.length, values));
}
