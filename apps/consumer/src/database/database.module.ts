/** The consumer's database. It opens in the background, and closes after the last batch. */
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import {
  type BeforeApplicationShutdown,
  Module,
  type OnApplicationBootstrap,
  type OnApplicationShutdown,
} from '@nestjs/common';
import { type ConsumerConfig, databaseUrlOf } from '../config.js';
import { Database } from './database.js';
import { limitNew } from './keeping.js';
import { modeWithoutProof } from './server/server-url.js';

/** How long the last batch may take. Milliseconds. */
const LAST_BATCH_MS_MAX = 3000;

@Module({
  providers: [{ provide: Database, inject: [SERVICE_CONFIG, SERVICE_HOST], useFactory: databaseOf }],
  exports: [Database],
})
export class DatabaseModule implements OnApplicationBootstrap, BeforeApplicationShutdown, OnApplicationShutdown {
  private limit: NodeJS.Timeout | undefined;

  constructor(private readonly database: Database) {}

  onApplicationBootstrap(): void {
    this.database.start();
  }

  /** The subscription closes next, and waits for the batch that is being stored. */
  beforeApplicationShutdown(): void {
    this.limit = setTimeout(() => this.database.giveUp(), LAST_BATCH_MS_MAX);
  }

  /** Nest has closed the subscription by now. */
  async onApplicationShutdown(): Promise<void> {
    clearTimeout(this.limit);
    await this.database.stop();
  }
}

function databaseOf(config: ConsumerConfig, { logger }: ServiceHost): Database {
  const { poolMax, statementTimeoutMs, schema = null } = config.database;
  const whenMade = limitNew(config.consumer.newLogsKeepHours);
  const url = databaseUrlOf(config);
  const mode = modeWithoutProof(url);
  if (mode !== null)
    logger.warn(
      { sslmode: mode },
      `with sslmode=${mode} the database server is not authenticated, and may choose an unencrypted connection: set sslmode=verify-full in database.url`,
    );
  return new Database({ url, poolMax, statementTimeoutMs, schema, whenMade }, logger);
}
