/** Hooks into the classes through which NestJS passes the errors that it catches. */
import type { ArgumentsHost } from '@nestjs/common';
import { before, fieldsOf } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { noteUnexpected } from '../observe/faults.js';
import { noteError } from '../requests/exchange.js';

/** Patches those of the three classes that `classes` holds. */
export function observeHandlers(classes: unknown, onFatal: (error: unknown) => void): void {
  before(prototypeOf(classes, 'ExceptionHandler'), 'handle', (_, [error]) => onFatal(error));
  before(prototypeOf(classes, 'ExceptionsHandler'), 'next', (_, [error, host]) =>
    noteError((host as ArgumentsHost).getArgByIndex(0), error),
  );
  // The errors of GraphQL resolvers pass this class. NestJS treats each as a 500, unless it is made for the client.
  before(prototypeOf(classes, 'ExternalExceptionsHandler'), 'next', (_, [error]) => {
    if (fieldsOf(error).extensions === undefined) noteUnexpected(error, 'framework');
  });
}
