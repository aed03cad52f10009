/** Checks tokens on a service's routes before the body is read. The service supplies the role for each route. */
import type { IncomingHttpHeaders } from 'node:http';
import { clusterSecrets, ConfigError, WatchedText } from '@muster/config';
import type { Logger } from '@muster/contracts';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Access } from './access.js';
import { readTokens, type Role, type Token } from './tokens.js';
import { whileAllowed } from './while-allowed.js';

export interface AccessConfig {
  readonly access: { readonly rolesFile?: string | undefined; readonly openReads: boolean };
  readonly cluster: { readonly secret?: string | undefined; readonly secretFile?: string | undefined };
}

/** The required role, or null for none. `route` is the matched pattern, so no spelling of a path can bypass it. */
export type RoleFor = (method: string, route: string, headers: IncomingHttpHeaders) => Role | null;

/** To be called before the application starts. */
export function guardRoutes(app: NestFastifyApplication, access: Access, roleFor: RoleFor): void {
  const server = app.getHttpAdapter().getInstance();
  server.addHook('onRequest', (request, reply, done) => {
    const { url: route } = request.routeOptions;
    const role = route === undefined ? null : roleFor(request.method, route, request.headers);
    const refusal = () => (role === null ? null : access.why(role, request.headers.authorization));
    if (role === 'viewer') whileAllowed(reply.raw, async () => refusal() === null);
    done(refusal() ?? undefined);
  });
}

/** `onChange` is called after the tokens were reloaded. Throws a `ConfigError` if the file is unusable. */
export function accessOf({ access, cluster }: AccessConfig, logger: Logger, onChange = (): void => {}): Access {
  const { rolesFile: path, openReads } = access;
  if (path === undefined) {
    if (openReads) return new Access({ tokens: () => null });
    throw new ConfigError([
      'access.rolesFile (MUSTER_ACCESS_ROLES_FILE) is not set: access.openReads=false needs it, or nobody could read',
    ]);
  }
  try {
    const file = new WatchedText({
      path,
      read: tokensIn,
      onChange: (tokens) => {
        logger.info({ path, tokens: tokens.length }, 'the tokens were reloaded');
        onChange();
      },
      onFault: (reason) =>
        logger.error({ path, reason }, 'the tokens cannot be reloaded: the previous ones stay valid'),
    });
    return new Access({ tokens: () => file.value, secrets: clusterSecrets(cluster) });
  } catch (error) {
    throw new ConfigError([`access.rolesFile (MUSTER_ACCESS_ROLES_FILE) cannot be used: ${(error as Error).message}`]);
  }
}

function tokensIn(text: string): readonly Token[] {
  const read = readTokens(text);
  if (read.kind === 'tokens') return read.tokens;
  throw new Error(read.problems.join('; '));
}
