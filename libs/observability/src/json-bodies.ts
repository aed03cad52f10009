/**
 * Parses JSON bodies as Fastify does, but rejects deep nesting, which would block the service for seconds. Other
 * content types are refused, because any web page can send text and forms.
 */
import { JSON_NESTING_MAX, surveyJson } from '@muster/contracts';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { AppError } from './app-error.js';

type Done = (error: Error | null, body?: unknown) => void;

/** A service that reads JSON in its own way removes this parser first. */
export function readJsonBodies(app: NestFastifyApplication, bodyLimit: number): void {
  const server = app.getHttpAdapter().getInstance();
  const parse = server.getDefaultJsonParser('error', 'error');
  server.removeContentTypeParser('text/plain');
  app.useBodyParser('application/json', { bodyLimit }, (request, body: Buffer, done: Done) => {
    const text = body.toString('utf8');
    if (surveyJson(text).isTooDeep)
      done(
        new AppError('BAD_REQUEST', `the body is nested more than ${JSON_NESTING_MAX} levels deep`, {
          statusCode: 400,
        }),
      );
    else void parse(request as Parameters<typeof parse>[0], text, done);
  });
}
