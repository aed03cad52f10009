/**
 * Guards the routes of backup and restore, before their body is read. A consumer without tokens accepts a restore only
 * from its own machine, because its port is often open to a network that is trusted only to read.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { Logger } from '@muster/contracts';
import { type Access, accessOf, AppError } from '@muster/observability';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { ConsumerConfig } from '../config.js';

interface Caller {
  readonly headers: IncomingHttpHeaders;
  readonly socket: { readonly localAddress?: string | undefined; readonly remoteAddress?: string | undefined };
}

export function guardBackup(app: NestFastifyApplication, config: ConsumerConfig, logger: Logger): void {
  let access: Access | undefined;
  const refusalOf = (route: string, caller: Caller): AppError | null => {
    const isRestore = route.startsWith('/restore');
    if (!isRestore && (route !== '/backup' || config.access.openReads)) return null;
    if (config.access.rolesFile === undefined) return isLocal(caller) ? null : forbidden(ONLY_LOCAL);
    try {
      // Read on first use: shared settings may name a file that only coordinators and gateways have.
      access ??= accessOf(config, logger);
    } catch (error) {
      return forbidden((error as Error).message);
    }
    return access.why(isRestore ? 'operator' : 'viewer', caller.headers.authorization);
  };
  const server = app.getHttpAdapter().getInstance();
  server.addHook('onRequest', (request, _reply, done) =>
    done(refusalOf(request.routeOptions.url ?? '', request) ?? undefined),
  );
}

const ONLY_LOCAL =
  'this consumer has no tokens, so it allows that only from its own machine or container: run the command there, or set access.rolesFile at the consumer';

const forbidden = (message: string): AppError => new AppError('FORBIDDEN', message, { statusCode: 403 });

const isLocal = ({ socket, headers }: Caller): boolean =>
  socket.remoteAddress !== undefined &&
  socket.remoteAddress === socket.localAddress &&
  headers['x-forwarded-for'] === undefined &&
  headers.forwarded === undefined;
