/** Keeps `muster dlq` from showing or retrying the records of another cluster on the same Kafka. */
import { tokenSource, variableOf } from '@muster/config';
import { findOwner } from '@muster/messaging';
import { ClientTls } from '@muster/net';
import type { CliContext } from '../../context.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { urlsFor } from '../../options/cluster-urls.js';
import { printable } from '../../terminal/printable.js';
import { type BusSettings, namedCoordinators } from './bus-settings.js';

const ignore = (): void => undefined;
const logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };

/** The address of Kafka alone is enough for these commands. Then the owner can only be named. */
export async function checkOwner(context: CliContext, config: BusSettings): Promise<void> {
  if (!config.bus.url.startsWith('kafka:')) return;
  const hasUrl = variableOf(context.env, 'MUSTER_URL') !== null;
  const urls = hasUrl ? urlsFor(context, { url: [], data: undefined }) : namedCoordinators(config);
  const own = { urls, token: tokenSource(config.access)(), tls: new ClientTls(config.tls) };
  const found = await findOwner({ config, host: { nodeId: 'muster-dlq', logger } }, own);
  if (found === null || found.isOwn === true) return;
  const owner = printable(`("${found.cluster}", ${found.owner})`);
  if (found.isOwn === false)
    throw new CliError(
      EXIT.usage,
      `these Kafka topics belong to another cluster ${owner}: set MUSTER_KAFKA_PREFIX to the kafka.prefix of yours`,
    );
  context.terminal.complain(
    `These Kafka topics belong to the cluster ${owner}. No coordinator has confirmed that it is yours.`,
  );
}
