/** Authorises cluster reads and heartbeats. Checks the matched route, so no spelling of a path bypasses it. */
import { type Access, AppError, whileAllowed } from '@muster/observability';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { Callers } from './caller.js';
import { whyNotAllowed } from './may-call.js';
import { roleFor } from './role-for.js';

export interface ReadGuard {
  readonly access: Access;
  /** Identifies viewers, by any kind of credential. */
  readonly callers: Callers;
  readonly areReadsOpen: boolean;
  /** Whether there are users, API keys or a provider now. */
  readonly hasSignIn: () => boolean;
}

/** To be called before the application starts. */
export function guardReads(app: NestFastifyApplication, { access, callers, areReadsOpen, hasSignIn }: ReadGuard): void {
  app
    .getHttpAdapter()
    .getInstance()
    .addHook('onRequest', async ({ routeOptions, raw }, reply) => {
      const role = roleFor(routeOptions.url ?? '', { areReadsOpen, hasCredentials: !access.isOpen || hasSignIn() });
      if (role === 'agent') access.check('agent', raw.headers.authorization);
      if (role !== 'viewer') return;
      const refusal = whyNotAllowed('viewer', await callers.caller(raw));
      if (refusal !== null) throw new AppError(refusal.code, refusal.message, { statusCode: refusal.statusCode });
      whileAllowed(
        reply.raw,
        async () => whyNotAllowed('viewer', await callers.caller(raw, { isUse: false })) === null,
      );
    });
}
