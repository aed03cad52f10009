/**
 * The tokens that this gateway accepts. An unusable token file is fatal if reads or posts are closed. Otherwise it only
 * disables sign-in by token.
 */
import { clusterSecrets, ConfigError } from '@muster/config';
import type { Logger } from '@muster/contracts';
import { Access, accessOf } from '@muster/observability';
import type { GatewayConfig } from '../config.js';

/** `changed` is called after the tokens were reloaded. */
export function gatewayAccess(
  config: Pick<GatewayConfig, 'access' | 'cluster'>,
  logger: Logger,
  changed?: () => void,
): Access {
  try {
    return accessOf(config, logger, changed);
  } catch (error) {
    if (!(error instanceof ConfigError) || !config.access.openReads || !config.access.openPosts) throw error;
    logger.error({ problems: error.problems }, 'nobody can sign in at this gateway with a token');
    return new Access({ tokens: () => [], secrets: clusterSecrets(config.cluster) });
  }
}
