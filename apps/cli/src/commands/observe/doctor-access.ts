/** Collects what `muster doctor` needs to say who is admitted, and who still lacks a token. */
import { readFile } from 'node:fs/promises';
import type { ClusterStatus } from '@muster/contracts';
import { idOfToken } from '@muster/service-host/tokens';
import { readAccess } from '../../cluster-client/access-client.js';
import type { Token } from '../../cluster-client/http-json.js';
import type { RaftView } from '../../cluster-client/raft-client.js';
import { tokenAt } from '../../cluster-client/token-rule.js';
import type { CliContext } from '../../context.js';
import { localTokenFile } from '../../options/local-token.js';
import { linesIn } from '../../server-tokens/token-state.js';
import { ofAccess } from '../../terminal/access-findings.js';
import type { Finding } from '../../terminal/finding.js';

interface Target {
  readonly urls: readonly string[];
  readonly data: string | undefined;
  readonly token: Token;
}

export async function findAccess(
  context: CliContext,
  target: Target,
  status: ClusterStatus,
  raft: RaftView | null,
): Promise<Finding[]> {
  const url = raft?.answers[0]?.url;
  const report = url === undefined ? null : await readAccess([url], tokenAt(url, target.urls, target.token));
  const file = localTokenFile(context, target, 'roles');
  const roles = file === undefined ? null : await readFile(file, 'utf8').catch(() => null);
  return ofAccess(status, report, roles === null ? null : linesIn(roles).map(({ token }) => idOfToken(token)));
}
