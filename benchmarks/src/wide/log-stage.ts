/** The clusters on which logs are timed: that of `muster up`, and one like that of Compose, on Kafka and PostgreSQL. */
import { type App, programOf, until, WholeCluster } from '@muster/test-cluster';
import { OwnPostgres, startOwnKafka } from '@muster/test-servers';
import { LocalCluster } from '../local-cluster.js';
import { processTree } from '../processes.js';
import { running } from '../storage/stage.js';

export type Database = 'embedded' | 'PostgreSQL';

export interface LogStage {
  /** All processes, with the bus and the database. */
  readonly pids: readonly number[];
  readonly gatewayUrl: string;
  readonly producerUrl: string;
  readonly consumerUrl: string;
  /** The records that the database has from the start. */
  readonly storedCount: number;
}

type Urls = Pick<LogStage, 'gatewayUrl' | 'producerUrl' | 'consumerUrl'>;

const PORT_OFFSET = 17_000;
const START_MS_MAX = 120_000;
/** As in `docker-compose.yml` and in the image. */
const NODE_ARGS: Partial<Record<App, readonly string[]>> = {
  producer: ['--max-old-space-size=128'],
  consumer: ['--max-old-space-size=192'],
};
const IMAGE_ENV = { MALLOC_ARENA_MAX: '2', MALLOC_MMAP_THRESHOLD_: '131072' };

export function withLogStage<T>(database: Database, work: (stage: LogStage) => Promise<T>): Promise<T> {
  const run = async ({ gatewayUrl, producerUrl, consumerUrl }: Urls): Promise<T> => {
    const readCount = async (): Promise<number | undefined> =>
      ((await (await fetch(`${consumerUrl}/logs/count`)).json()) as { count?: number }).count;
    const storedCount = await until('the database', START_MS_MAX, readCount);
    return work({ pids: processTree(process.pid).slice(1), gatewayUrl, producerUrl, consumerUrl, storedCount });
  };
  return database === 'embedded' ? onLocalCluster(run) : onServers(run);
}

function onLocalCluster<T>(work: (urls: Urls) => Promise<T>): Promise<T> {
  const cluster = LocalCluster.start({
    portOffset: PORT_OFFSET,
    program: programOf('cli'),
    arguments: ['--coordinators', '1', '--producers', '1', '--rate', '0'],
  });
  const urlAt = (port: number): string => `http://127.0.0.1:${port + PORT_OFFSET}`;
  return running(Promise.resolve(cluster), async () => {
    await cluster.allHealthy(4);
    return work({ gatewayUrl: cluster.gatewayUrl, producerUrl: urlAt(8082), consumerUrl: urlAt(8083) });
  });
}

const onServers = <T>(work: (urls: Urls) => Promise<T>): Promise<T> =>
  running(startOwnKafka(process.env), (kafka) =>
    running(OwnPostgres.start(), (postgres) =>
      running(
        WholeCluster.start({
          coordinators: 1,
          brokers: kafka.url,
          databaseUrl: postgres.url,
          env: IMAGE_ENV,
          nodeArgs: (app) => NODE_ARGS[app] ?? [],
        }),
        work,
      ),
    ),
  );
