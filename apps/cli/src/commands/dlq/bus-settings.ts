/** Which bus `muster dlq` uses: that of `--data`, of `MUSTER_BUS_URL`, of the local cluster, or of a service here. */
import { dirname, join } from 'node:path';
import { ConfigError, loadConfig, sections, variableOf } from '@muster/config';
import { z } from 'zod';
import type { CliContext } from '../../context.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { findHome, readState, stateFileOf } from '../../local-cluster/state-file.js';

const { access, bus, cluster, kafka, tls } = sections;
const schema = z.strictObject({ access, bus, cluster, kafka, tls });
export type BusSettings = z.output<typeof schema>;

/** Empty for the default, at which an unrelated cluster may run on this machine. */
export const namedCoordinators = ({ cluster: { coordinators } }: BusSettings): readonly string[] =>
  coordinators.join() === cluster.parse({}).coordinators.join() ? [] : coordinators;

export function busSettingsFor({ env, cwd }: CliContext, data: string | undefined): BusSettings {
  const isSet = (name: string): boolean => variableOf(env, name) !== null;
  const home = findHome(cwd, data);
  // MUSTER_URL points all other commands away from the local cluster.
  const local = data === undefined && ['MUSTER_BUS_URL', 'MUSTER_URL'].some(isSet) ? null : readState(home);
  if (local !== null)
    return loadConfig(schema, {
      env: { MUSTER_BUS_URL: `embedded:${join(dirname(local.controlSocket), 'bus.sock')}` },
    });
  if (data !== undefined)
    throw new CliError(EXIT.noCluster, `no local cluster is running there (there is no ${stateFileOf(home)})`);
  if (!['MUSTER_BUS_URL', 'KAFKA_BROKERS', 'MUSTER_CONFIG'].some(isSet))
    throw new CliError(
      EXIT.noCluster,
      'dead letters are read from the bus: set MUSTER_BUS_URL=kafka://HOST:9092, or name a local cluster with --data',
    );
  try {
    return loadConfig(schema, { env });
  } catch (error) {
    throw error instanceof ConfigError ? new CliError(EXIT.usage, error.problems.join('\n')) : error;
  }
}
