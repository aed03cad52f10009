/** What a server prints once it is ready. Pure. */
import { dirname } from 'node:path';
import { FIRST_USER } from '@muster/accounts';
import { tokenFileOf } from '../../local-cluster/server-tokens.js';
import { quoted } from '../../terminal/quoted.js';
import type { ServerPlan } from './plan.js';
import type { AccessFacts } from './prepare-access.js';
import type { ServerSettings } from './settings.js';

export function summaryOf(
  { port, home, kafka }: ServerSettings,
  { publicUrl }: ServerPlan,
  { kind, agentToken, hasPassword }: AccessFacts,
): string[] {
  const hasTokens = kind === 'own' || kind === 'open';
  const token = hasTokens ? ` MUSTER_TOKEN=${agentToken ?? `$(muster token show agent --data ${quoted(home)})`}` : '';
  const access = {
    local: 'this machine only; see docs/basics/install.md to let others in',
    given: 'by the tokens or certificates of your settings',
    open: 'OPEN to all who reach it; once your services have the token, start with MUSTER_ACCESS_OPEN=false',
    own: `by the tokens in ${dirname(tokenFileOf(home, 'roles'))}`,
  };
  return [
    'Muster is ready.',
    `  page      ${publicUrl}`,
    ...(hasPassword ? [`  sign in   as ${FIRST_USER}, with the password in ${tokenFileOf(home, 'password')}`] : []),
    `  services  MUSTER_URL=${publicUrl}${token}`,
    `            they also connect to port ${port + 1}`,
    ...(kafka === null ? [] : [`  Kafka     ${kafka}`]),
    `  data      ${home}`,
    `  access    ${access[kind]}`,
  ];
}
