/** How to run each kind of `OwnServer`: on loopback, in a folder of its own, and otherwise with its defaults. */
import { writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { freePort, programIn } from '@muster/testing';

export type Command = readonly [program: string, ...args: string[]];

export interface ServerCommands {
  readonly env?: Readonly<Record<string, string>>;
  /** Runs once, before the first start. */
  readonly initialise?: Command;
  /** Runs beside the server. */
  readonly sidecar?: Command;
  readonly serve: Command;
  readonly client?: Command;
}

export interface ServerProgram {
  readonly program: string;
  /** Where to get it. */
  readonly source: string;
  readonly scheme: string;
  /** What it prints when it serves. */
  readonly ready: string;
  readonly commands: (folder: string, port: number) => ServerCommands | Promise<ServerCommands>;
}

/** Debian's `rabbitmq-server` in /usr/sbin is a wrapper that changes the user and the folder. */
export const SERVER_FOLDERS = ['/usr/lib/rabbitmq/bin', '/usr/sbin'];

export const SERVER_PROGRAMS = {
  mariadb: {
    program: 'mariadbd',
    source: 'Debian: apt-get install mariadb-server',
    scheme: 'mysql',
    ready: 'ready for connections',
    commands(folder, port) {
      const data = ['--no-defaults', `--datadir=${folder}/data`, `--user=${userInfo().username}`];
      const socket = `--socket=${folder}/socket`;
      return {
        initialise: ['mariadb-install-db', ...data, '--auth-root-authentication-method=normal', '--skip-test-db'],
        serve: ['mariadbd', ...data, socket, '--bind-address=127.0.0.1', `--port=${port}`],
        client: ['mariadb', '--no-defaults', socket, '--user=root', '--batch', '--skip-column-names'],
      };
    },
  },
  mongodb: {
    program: 'mongod',
    source: 'conda-forge: mongodb',
    scheme: 'mongodb',
    ready: 'Waiting for connections',
    commands: (folder, port) => ({
      serve: ['mongod', `--dbpath=${folder}`, '--bind_ip=127.0.0.1', `--port=${port}`, '--nounixsocket'],
    }),
  },
  mysql: {
    // MariaDB also installs programs named `mysqld` and `mysql`, but not this one.
    program: 'mysql_config_editor',
    source: 'conda-forge: mysql-server and mysql-client',
    scheme: 'mysql',
    ready: 'ready for connections',
    commands(folder, port) {
      const programs = dirname(programIn('mysql_config_editor', process.env) ?? '');
      const server = join(programs, 'mysqld');
      const data = ['--no-defaults', `--datadir=${folder}/data`, `--user=${userInfo().username}`];
      const socket = `--socket=${folder}/socket`;
      return {
        initialise: [server, ...data, '--initialize-insecure'],
        serve: [server, ...data, socket, '--bind-address=127.0.0.1', `--port=${port}`, '--mysqlx=OFF'],
        client: [join(programs, 'mysql'), '--no-defaults', socket, '--user=root', '--batch', '--skip-column-names'],
      };
    },
  },
  nats: {
    program: 'nats-server',
    source: 'Debian: apt-get install nats-server',
    scheme: 'nats',
    ready: 'Server is ready',
    commands: (_, port) => ({ serve: ['nats-server', '--addr=127.0.0.1', `--port=${port}`] }),
  },
  rabbitmq: {
    program: 'rabbitmq-server',
    source: 'Debian: apt-get install rabbitmq-server',
    scheme: 'amqp',
    ready: 'Server startup complete',
    async commands(folder, port) {
      const settings = join(folder, 'rabbitmq.conf');
      await writeFile(settings, `listeners.tcp.1 = 127.0.0.1:${port}\n`);
      const loopback = '-kernel inet_dist_use_interface {127,0,0,1}';
      const env = {
        ERL_EPMD_ADDRESS: '127.0.0.1',
        ERL_EPMD_PORT: String(await freePort()),
        RABBITMQ_CONFIG_FILE: settings,
        RABBITMQ_CTL_ERL_ARGS: loopback,
        RABBITMQ_DIST_PORT: String(await freePort()),
        RABBITMQ_ENABLED_PLUGINS_FILE: join(folder, 'plugins'),
        RABBITMQ_LOG_BASE: folder,
        RABBITMQ_LOGS: '-',
        RABBITMQ_MNESIA_BASE: folder,
        RABBITMQ_NODENAME: 'rabbit@localhost',
        RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: loopback,
        // Makes the start script replace itself with the server, so that signals reach that.
        RUNNING_UNDER_SYSTEMD: 'true',
      };
      // Erlang would start its port mapper as a daemon, which outlives the server.
      return { env, sidecar: ['epmd'], serve: ['rabbitmq-server'], client: ['rabbitmqctl'] };
    },
  },
  redis: {
    program: 'redis-server',
    source: 'Debian: apt-get install redis-server',
    scheme: 'redis',
    ready: 'Ready to accept connections',
    commands: (_, port) => ({
      serve: ['redis-server', '--bind', '127.0.0.1', '--port', String(port)],
      client: ['redis-cli', '-p', String(port)],
    }),
  },
} satisfies Record<string, ServerProgram>;

export type OwnServerKind = keyof typeof SERVER_PROGRAMS;
