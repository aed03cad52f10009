/** Tells operators which tokens are in use, and hands the tokens of a `muster server` to the others of its group. */
import { timingSafeEqual } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { accessModeOf } from '@muster/config';
import { ACCESS_PATH, type AccessReport, accessReportSchema, SIGNATURE_HEADER } from '@muster/contracts';
import { Allow, ApiRefusals, AppError, SERVICE_CONFIG } from '@muster/service-host';
import { digestOf, idOfToken, SEALED_TOKENS, signatureForTokens } from '@muster/service-host/tokens';
import { Controller, Get, Headers, Inject } from '@nestjs/common';
import { ApiOkResponse, ApiOperation } from '@nestjs/swagger';
import { Cluster } from '../agreement/cluster.js';
import { AuthenticatedMembers } from '../beats/authenticated-members.js';
import type { CoordinatorConfig } from '../config.js';
import { GroupCredentials } from '../connections/group-credentials.js';

@Controller()
export class AccessController {
  constructor(
    @Inject(SERVICE_CONFIG) private readonly config: CoordinatorConfig,
    private readonly authenticated: AuthenticatedMembers,
    private readonly cluster: Cluster,
    private readonly credentials: GroupCredentials,
  ) {}

  @Get(ACCESS_PATH)
  @Allow('operator')
  @ApiOperation({ operationId: 'getAccess', summary: 'How callers are admitted, and which token each member sends.' })
  @ApiOkResponse({ description: 'what this coordinator has seen', standardSchema: accessReportSchema })
  access(): AccessReport {
    const members = [...this.authenticated.credentials].flatMap(([nodeId, authorization]) => {
      const record = this.cluster.membership.member(nodeId)?.record;
      if (record === undefined || record.status === 'DOWN' || record.status === 'LEFT') return [];
      const token = authorization?.replace(/^Bearer /i, '');
      return [{ nodeId, service: record.service, tokenId: token ? idOfToken(token) : null }];
    });
    return { mode: accessModeOf(this.config), members };
  }

  @Get(SEALED_TOKENS.route)
  @Allow('signed')
  @ApiOperation({
    operationId: 'getSealedTokens',
    summary: `The tokens of a \`muster server\`, for the others of its group; signed in the header ${SIGNATURE_HEADER}.`,
  })
  @ApiOkResponse({
    description: 'encrypted with the secret of the cluster',
    content: { 'text/plain': { schema: { type: 'string' } } },
  })
  @ApiRefusals({ 401: 'The signature is wrong.', 404: 'This coordinator is no part of a server that shares tokens.' })
  async sealedTokens(@Headers() headers: Readonly<Record<string, string | undefined>>): Promise<string> {
    const given = digestOf(headers[SIGNATURE_HEADER] ?? '');
    if (!this.credentials.secrets.some((secret) => timingSafeEqual(given, digestOf(signatureForTokens(secret)))))
      throw new AppError('UNAUTHENTICATED', 'that is not signed with the secret of this cluster', { statusCode: 401 });
    return readFile(join(this.config.node.dataDir, SEALED_TOKENS.file), 'utf8').catch((cause: unknown) => {
      throw new AppError('NOT_FOUND', 'this coordinator has no tokens to share', { statusCode: 404, cause });
    });
  }
}
