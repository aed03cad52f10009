/** A PostgreSQL server with the settings that it ships with, which nobody else uses, so it may be stopped and killed. */
import { existsSync } from 'node:fs';
import { chown, mkdir, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { freePort } from '@muster/testing';
import { becomesTrue } from './deadline.js';
import { initialise, type PostgresPlace, postgresPlace, type ServedPostgres, servePostgres } from './local-postgres.js';
import { ask, there } from './postgres-pair.js';

const WITHIN_MS = 60_000;
const settings = ['unix_socket_directories='];

export class OwnPostgres {
  private constructor(
    private readonly place: PostgresPlace,
    private served: ServedPostgres,
    private readonly temporaryFolder: string,
  ) {}

  /** Data in `keptIn` outlives the server, and is used again by the next one. */
  static async start(keptIn?: string): Promise<OwnPostgres> {
    const temporary = there(await postgresPlace(process.env));
    const place = { ...temporary, folder: resolve(keptIn ?? temporary.folder) };
    const data = join(place.folder, 'data');
    if (!existsSync(data)) {
      const { user } = place.options;
      await mkdir(data, { recursive: true });
      if (user !== undefined) await chown(data, user.uid, user.gid);
      const failure = await initialise(place);
      if (failure !== null) throw new Error(failure);
    }
    const served = there(await servePostgres(place, 'data', { port: await freePort(), settings }));
    return new OwnPostgres(place, served, temporary.folder);
  }

  get url(): string {
    return this.served.url;
  }

  get pid(): number {
    return this.served.process.pid;
  }

  ask<Row>(sql: string): Promise<Row[]> {
    return ask(this.url, sql);
  }

  /** Stops the server unless it was killed, and starts it on the same port. */
  async restart(): Promise<void> {
    await this.served.process.stop('SIGINT', WITHIN_MS);
    let reason = '';
    // The server refuses to start while a process of its predecessor is still ending.
    const serves = async (): Promise<boolean> => {
      const answer = await servePostgres(this.place, 'data', { port: Number(new URL(this.url).port), settings });
      if ('reason' in answer) reason = answer.reason;
      else this.served = answer;
      return 'url' in answer;
    };
    if (!(await becomesTrue(serves, WITHIN_MS))) throw new Error(reason);
  }

  async stop(): Promise<void> {
    await this.served.process.stop('SIGINT', WITHIN_MS);
    await rm(this.temporaryFolder, { recursive: true, force: true });
  }
}
