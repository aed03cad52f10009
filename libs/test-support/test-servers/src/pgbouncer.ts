/**
 * PgBouncer in front of a PostgreSQL server, as Debian ships it, with transaction pooling. It can be pointed at another
 * server while clients stay connected, as a failover does it.
 */
import { chown, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { freePort, TestProcess, programIn } from '@muster/testing';
import { becomesTrue } from './deadline.js';
import { folderOfServer, type ServerUser, unprivilegedUser } from './unprivileged.js';

type Env = Readonly<Record<string, string | undefined>>;

const START_WITHIN_MS = 30_000;

/** Null where it can be started. */
export const whyNoPgBouncer = (env: Env = process.env): string | null =>
  programIn('pgbouncer', env, ['/usr/sbin']) === null
    ? 'no pgbouncer on the PATH (Debian: apt-get install pgbouncer)'
    : null;

export class PgBouncer {
  private constructor(
    private readonly folder: string,
    private readonly port: number,
    private readonly user: ServerUser | undefined,
    private readonly settings: readonly string[],
    private process: TestProcess | null,
  ) {}

  /**
   * @param settings Lines of its configuration. Default: as shipped, with transaction pooling.
   */
  static async start(serverUrl: string, settings: readonly string[] = [], env: Env = process.env): Promise<PgBouncer> {
    const why = whyNoPgBouncer(env);
    if (why !== null) throw new Error(why);
    const user = unprivilegedUser() ?? undefined;
    const folder = await folderOfServer('muster-pgbouncer-', user);
    const pooler = new PgBouncer(folder, await freePort(), user, settings, null);
    await pooler.configure(serverUrl);
    pooler.process = new TestProcess(
      programIn('pgbouncer', env, ['/usr/sbin']) ?? '',
      [join(folder, 'pgbouncer.ini')],
      {
        cwd: folder,
        env,
        ...(user === undefined ? {} : { user }),
      },
    );
    const isUp = await becomesTrue(
      // An open port means ready. A log-in would depend on its settings.
      () => canConnect(pooler.port),
      START_WITHIN_MS,
      () => pooler.process?.hasEnded === true,
    );
    if (isUp) return pooler;
    const report = pooler.process.report();
    await pooler.stop();
    throw new Error(`pgbouncer did not serve within ${START_WITHIN_MS} ms: ${report}`);
  }

  /** The same database and user, through the pooler. */
  urlOf(serverUrl: string): string {
    const url = new URL(serverUrl);
    url.host = `127.0.0.1:${this.port}`;
    return url.href;
  }

  /** Switches to another server. Clients stay connected. */
  async point(serverUrl: string): Promise<void> {
    await this.configure(serverUrl);
    this.process?.signal('SIGHUP');
  }

  async stop(): Promise<void> {
    await this.process?.stop('SIGTERM', 3_000);
    await rm(this.folder, { recursive: true, force: true });
  }

  private async configure(serverUrl: string): Promise<void> {
    const { hostname, port, username, password } = new URL(serverUrl);
    const users = join(this.folder, 'users.txt');
    const file = join(this.folder, 'pgbouncer.ini');
    await writeFile(users, `"${decodeURIComponent(username)}" "${decodeURIComponent(password)}"\n`);
    await writeFile(
      file,
      [
        '[databases]',
        `* = host=${hostname} port=${port === '' ? 5432 : port}`,
        '[pgbouncer]',
        'listen_addr = 127.0.0.1',
        `listen_port = ${this.port}`,
        `unix_socket_dir = ${this.folder}`,
        'auth_type = trust',
        `auth_file = ${users}`,
        'pool_mode = transaction',
        ...this.settings,
        '',
      ].join('\n'),
    );
    const { user } = this;
    if (user !== undefined) await Promise.all([users, file].map((path) => chown(path, user.uid, user.gid)));
  }
}

function canConnect(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
    socket.once('connect', () => socket.destroy());
  });
}
