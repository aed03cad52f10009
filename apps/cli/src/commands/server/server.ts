/**
 * `muster server`: a coordinator and a gateway as children, and the embedded bus in this process (ADR 029). A part that
 * ends takes the others with it, so that whoever runs the server restarts one thing.
 */
import { join } from 'node:path';
import { messageOf } from '@muster/base';
import { clusterSecrets, ConfigError } from '@muster/config';
import { startEmbeddedBroker } from '@muster/messaging';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { MEMORY_SETTINGS, NODE_ARGS } from '../../local-cluster/child-environment.js';
import { secretOf } from '../../local-cluster/cluster-secret.js';
import { serveControl, socketFolder } from '../../local-cluster/control-socket.js';
import { isNewFolder } from '../../local-cluster/folder-origin.js';
import { LocalCluster, formatExit } from '../../local-cluster/local-cluster.js';
import { whyNotFree } from '../../local-cluster/ports.js';
import { startTokenOf } from '../../local-cluster/process-identity.js';
import { programsAt } from '../../local-cluster/programs.js';
import { linkServer } from '../../local-cluster/running-servers.js';
import { tokenFileOf } from '../../local-cluster/server-tokens.js';
import { removeState, writeState } from '../../local-cluster/state-file.js';
import { controlHandler } from '../local/up-control.js';
import { fingerprintIn, keepAuthority } from './certificates/keep-certificates.js';
import { startRenewals } from './certificates/renewal.js';
import { otherLastFolder, takeFolder } from './data-folder.js';
import { thisMachine } from './machine.js';
import { planServer, type ServerPlan } from './plan.js';
import { isReadByPerson, prepareAccess } from './prepare-access.js';
import { receiversAt } from './receivers.js';
import { type ServerFlags, type ServerSettings, serverSettings } from './settings.js';
import { summaryOf } from './summary.js';

const START_MS_MAX = 300_000;
const programs = programsAt();

export async function runServer(context: CliContext, flags: ServerFlags): Promise<ExitCode> {
  if (process.platform === 'win32')
    throw new CliError(EXIT.failed, 'a server needs Unix sockets and signals: on Windows, use WSL 2 or Docker');
  const { stopRequested } = context;
  const releases: (() => unknown)[] = [];
  try {
    const settings = serverSettings(context, flags);
    const { home, config } = settings;
    const lastHome = otherLastFolder(context.env, settings);
    const lock = await takeFolder(settings);
    releases.push(() => lock.close());
    releases.push(() => removeState(home));
    await refuseTakenPorts(settings);
    const secret = clusterSecrets(config.cluster)()[0] ?? secretOf(home);
    const pin = await keepAuthority(settings, secret);
    releases.push(await startRenewals(context, settings));
    const access = await prepareAccess(context, settings, secret);
    releases.push(() => access.close());
    linkServer(context.env, settings.port, home);
    const sockets = socketFolder(home);
    releases.push(() => sockets.remove());
    const busSocket = join(sockets.folder, 'bus.sock');
    if (config.bus.url === undefined) {
      const broker = await startEmbeddedBroker({ socketPath: busSocket, dataFile: join(home, 'bus.sqlite') });
      releases.push(() => broker.close());
    }
    if (stopRequested.aborted) return EXIT.ok;
    const ownRolesFile = access.kind === 'own' ? tokenFileOf(home, 'roles') : null;
    const { hostname, addresses } = thisMachine();
    const plan = planServer(settings, {
      hostname,
      address: addresses[0],
      secret,
      busSocket,
      ownRolesFile,
      pin,
      isNewFolder: isNewFolder(home),
      isTerminal: isReadByPerson(context),
      programOf: programs.pathOf,
    });
    const summary = async (): Promise<string[]> =>
      summaryOf(settings, {
        ...(await access.facts()),
        publicUrl: plan.publicUrl,
        pin,
        lastHome,
        fingerprint: config.tls.certFile === undefined ? fingerprintIn(home) : null,
        receivers: await receiversAt(plan.coordinator.httpUrl, secret, config.tls),
      });
    return await supervise(context, settings, { ...plan, summary }, join(sockets.folder, 'control.sock'));
  } catch (error) {
    if (error instanceof ConfigError) throw new CliError(EXIT.usage, error.problems.join('\n'));
    throw error instanceof CliError ? error : new CliError(EXIT.failed, messageOf(error), { cause: error });
  } finally {
    for (const release of releases.toReversed()) await release();
  }
}

async function refuseTakenPorts({ host, port }: ServerSettings): Promise<void> {
  // A machine without IPv6 refuses `::`, where the services fall back to IPv4.
  const address = host === '::' ? '0.0.0.0' : host;
  const why = (await whyNotFree(port, address)) ?? (await whyNotFree(port + 1, address));
  if (why !== null)
    throw new CliError(EXIT.failed, `cannot use ports ${port} and ${port + 1} (${why}): change --port or --host`);
}

async function supervise(
  context: CliContext,
  settings: ServerSettings,
  { gateway, coordinator, summary }: ServerPlan & { readonly summary: () => Promise<readonly string[]> },
  controlSocket: string,
): Promise<ExitCode> {
  // Resolves with the fault, or with null for a requested stop.
  const { promise: ended, resolve: end } = Promise.withResolvers<string | null>();
  context.stopRequested.addEventListener('abort', () => end(null));
  const up = { pid: process.pid, startToken: startTokenOf(process.pid) ?? '', startedAtUnixMs: context.nowUnixMs() };
  const urls = [gateway.httpUrl, coordinator.httpUrl];
  const onChange = (): void => {
    try {
      writeState(settings.home, { version: 1, up, controlSocket, urls, processes: cluster.rows() });
    } catch (error) {
      end(`cannot write to ${settings.home}: ${messageOf(error)}`);
    }
  };
  const cluster = new LocalCluster({
    specs: [coordinator, gateway],
    nodePath: process.execPath,
    nodeArgs: [...NODE_ARGS, ...programs.nodeArgs],
    env: { ...MEMORY_SETTINGS, ...settings.env },
    logsFolder: null,
    listener: {
      onReady: () => undefined,
      onStopped: () => undefined,
      onEnded: ({ name }, exit) => end(`${name} ${formatExit(exit)}`),
      onChange,
    },
  });
  const control = await serveControl(
    controlSocket,
    controlHandler(cluster, () => end(null)),
  );
  const late = setTimeout(() => {
    const fault = `not ready after ${START_MS_MAX / 1000} s`;
    // A server with peers keeps running, so that they can still find it.
    if (settings.isAlone) end(fault);
    else context.terminal.complain(`muster: ${fault}; ${coordinator.httpUrl}/health/ready says what is missing`);
  }, START_MS_MAX);
  const started = cluster.start().catch((error: unknown) => end(messageOf(error)));
  const isReady = await Promise.race([ended.then(() => false), started.then(() => true)]);
  clearTimeout(late);
  if (isReady)
    await summary().then(
      (lines) => context.terminal.print(...lines),
      (error: unknown) => end(messageOf(error)),
    );
  const fault = await ended;
  await cluster.stop(context.stopAtOnce, () => undefined);
  await control.close();
  if (fault !== null) throw new CliError(EXIT.failed, `the server has stopped: ${fault}`);
  return context.stopAtOnce.aborted ? EXIT.interrupted : EXIT.ok;
}
