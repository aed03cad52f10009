/** The database and the broker of an application. In SQL databases it is the user `app`, with a password. */
import { writeFileSync } from 'node:fs';
import { KafkaCluster, OwnPostgres, OwnServer, whyNoOwnServer } from '@muster/test-servers';
import { processTree } from '../../processes.js';
import type { Application, BrokerKind, DatabaseKind } from './application.js';
import type { Repair } from './deployment.js';

export const PASSWORD = 'first-secret';

export interface Server {
  /** As the application gets it. */
  readonly url: string;
  readonly halt: () => Promise<Repair>;
  readonly freeze: () => Repair;
  /** Runs SQL, or a command of `redis-cli` or `rabbitmqctl`. Resolves with the number of rows. */
  readonly administer?: (command: string) => Promise<number>;
}

/** PostgreSQL and Kafka say what they lack when they start. */
export function requireServers(applications: readonly Application[]): void {
  const missing = new Set(applications.flatMap(missingServers));
  if (missing.size > 0) throw new Error(`Servers are missing: ${[...missing].join('; ')}.`);
}

const missingServers = ({ database, broker }: Application): string[] =>
  [database, broker].flatMap((kind) =>
    !kind || kind === 'postgres' || kind === 'kafka' ? [] : (whyNoOwnServer(kind) ?? []),
  );

/** `cleanup` stops it. */
export async function startServer(kind: DatabaseKind | BrokerKind, cleanup: AsyncDisposableStack): Promise<Server> {
  if (kind === 'kafka') return startKafka(cleanup);
  if (kind === 'postgres') return startPostgres(cleanup);
  const own = cleanup.adopt(await OwnServer.start(kind), (one) => one.stop());
  const rowsOf = async (...args: string[]): Promise<number> => (await own.client(...args)).split('\n').length - 1;
  const server = { url: own.url, ...signalled(own, 'SIGTERM') };
  if (kind !== 'mariadb') return { ...server, administer: (command) => rowsOf(...command.split(' ')) };
  await own.client('-e', `CREATE DATABASE app CHARSET utf8mb4; GRANT ALL ON app.* TO app IDENTIFIED BY '${PASSWORD}'`);
  return { ...server, url: `${asApplication(own.url)}/app`, administer: (sql) => rowsOf('app', '-e', sql) };
}

const asApplication = (url: string): string =>
  Object.assign(new URL(url), { username: 'app', password: PASSWORD }).href;

async function startPostgres(cleanup: AsyncDisposableStack): Promise<Server> {
  const own = cleanup.adopt(await OwnPostgres.start(), (one) => one.stop());
  for (const { hba_file: file } of await own.ask<{ hba_file: string }>('SHOW hba_file'))
    writeFileSync(file, 'host all postgres all trust\nhost all app all scram-sha-256\n');
  await own.ask(`CREATE USER app CREATEROLE PASSWORD '${PASSWORD}'`);
  await own.ask('ALTER DATABASE postgres OWNER TO app');
  await own.ask('SELECT pg_reload_conf()');
  // SIGINT is PostgreSQL's fast shutdown.
  return {
    url: asApplication(own.url),
    ...signalled(own, 'SIGINT'),
    administer: async (sql) => (await own.ask(sql)).length,
  };
}

async function startKafka(cleanup: AsyncDisposableStack): Promise<Server> {
  const hosts = [{ address: '127.0.0.1', before: [] }];
  const broker = cleanup.adopt(await KafkaCluster.prepare(process.env, hosts), (one) => one.stop()).brokers[0]!;
  await broker.start();
  return {
    url: `kafka://${broker.url}`,
    halt: () => broker.end('SIGKILL').then(() => () => broker.start()),
    freeze() {
      broker.freeze();
      return () => broker.thaw();
    },
  };
}

const signalled = (own: OwnServer | OwnPostgres, stop: NodeJS.Signals): Pick<Server, 'halt' | 'freeze'> => ({
  async halt() {
    process.kill(own.pid, stop);
    return () => own.restart();
  },
  freeze() {
    // The parent first, so that it starts no further child.
    process.kill(own.pid, 'SIGSTOP');
    const pids = processTree(own.pid);
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    return () => pids.toReversed().forEach((pid) => process.kill(pid, 'SIGCONT'));
  },
});
