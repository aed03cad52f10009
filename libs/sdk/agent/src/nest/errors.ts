/**
 * Notes the errors that NestJS catches, by patching its classes. An interceptor would cost time on every request, and a
 * filter would displace the application's own filter. NestJS does not export these classes from its index, so the
 * import of this file is allowed to fail.
 */
import { Logger } from '@nestjs/common';
import { ExceptionHandler } from '@nestjs/core/errors/exception-handler.js';
import { ExceptionsHandler } from '@nestjs/core/exceptions/exceptions-handler.js';
import { ExternalExceptionsHandler } from '@nestjs/core/exceptions/external-exceptions-handler.js';
import { isEnabled } from '../hooks/disabled.js';
import { observeNestLogger } from '../integrations/loggers.js';
import { observeHandlers } from './exception-handlers.js';
import { CONTEXT_CREATOR_FILES, observeGuardsAndPipes } from './guards-and-pipes.js';
import { observeReplies, SERVER_FILE } from './replies.js';

let isObserved = false;

/** Installs the hooks once. `onFatal` is called with an error at start-up, which NestJS logs before it exits. */
export async function observeNestErrors(onFatal: (error: unknown) => void): Promise<void> {
  if (isObserved || !isEnabled('nestjs')) return;
  isObserved = true;
  observeNestLogger(Logger);
  observeHandlers({ ExceptionHandler, ExceptionsHandler, ExternalExceptionsHandler }, onFatal);
  // The files' names are not literals, so that a bundler does not demand a package that the application may lack.
  await Promise.allSettled([
    ...Object.values(CONTEXT_CREATOR_FILES).map((file) => import(file).then(observeGuardsAndPipes)),
    import(SERVER_FILE).then(observeReplies),
  ]);
}
