/** `npm run bench -- NAME [--json]`: runs one benchmark; without a name, lists them. */
import { messageOf } from '@muster/base';
import { INSIDE, runInside } from '@muster/test-cluster';
import { Command, InvalidArgumentError } from 'commander';
import type { BrokersOptions } from './brokers/brokers.js';
import { HARMS } from './brokers/harms.js';
import { CASE_KEYS } from './detection/plan.js';
import type { CostOptions } from './gateway/cost.js';
import type { GroupOptions } from './gateway/group.js';
import type { GossipOptions } from './gossip/gossip.js';
import type { GrpcOptions } from './grpc/grpc.js';
import { FAULTS } from './grpc/service.js';
import { addHeadlineBenchmark } from './headline/commands.js';
import type { LeasesOptions } from './leases/leases.js';
import { addOtherProgramBenchmarks } from './other-programs/commands.js';
import { type BenchReport, toTable } from './report.js';
import type { ScaleOptions } from './scale/scale.js';
import { addOverloadBenchmark } from './overload/commands.js';
import { addPagingBenchmarks } from './paging/commands.js';
import { addServerBenchmark } from './server/commands.js';
import { addShopBenchmarks } from './shop/commands.js';
import { addWideBenchmark } from './wide/commands.js';
import { runInsideWithKafka } from './with-kafka.js';

const count = (text: string): number => {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1)
    throw new InvalidArgumentError(`'${text}' is not a whole number of at least 1.`);
  return value;
};

const counts = (text: string): readonly number[] => text.split(',').map(count);

/** Collects the arguments of a repeatable option. */
const collectArgs = (text: string, before: readonly (readonly string[])[]): readonly (readonly string[])[] => [
  ...before,
  text.split(/\s+/).filter((word) => word !== ''),
];

const countOrNone = (text: string): number => (text === '0' ? 0 : count(text));

const minutes = (text: string): number => {
  const value = Number(text);
  if (!(value > 0)) throw new InvalidArgumentError(`'${text}' is not a number of minutes above 0.`);
  return value;
};

const someOf =
  (known: readonly string[]) =>
  (text: string): readonly string[] => {
    const keys = text.split(',');
    const unknown = keys.find((key) => !known.includes(key));
    if (unknown !== undefined) throw new InvalidArgumentError(`'${unknown}' is none of ${known.join(', ')}.`);
    return keys;
  };

function print(report: BenchReport, json: boolean | undefined): void {
  console.log(json === true ? JSON.stringify(report, null, 2) : toTable(report));
}

const program = new Command('bench')
  .description('What we claim, measured. Each prints its conditions; close other programs first.')
  .showHelpAfterError();

addHeadlineBenchmark(program, someOf);
addWideBenchmark(program, count, someOf);

program
  .command('pipeline')
  .description(
    'log records through real Kafka into PostgreSQL, the consumer killed with -9 meanwhile; counts must match',
  )
  .option('--seconds <n>', 'how long to load', count, 300)
  .option('--rate <n>', 'records a second', count, 2000)
  .option('--kills <n>', 'kill -9 of the consumer, spread over the run (0 for none)', countOrNone, 5)
  .option('--json', 'machine-readable')
  .action(async (options: { seconds: number; rate: number; kills: number; json?: boolean }) =>
    print(await (await import('./pipeline.js')).pipeline(options), options.json),
  );

program
  .command('sink')
  .description('a backlog of log records from Kafka into PostgreSQL: records a second, CPU and bytes for each')
  .option('--records <n>', 'size of the backlog', count, 1_000_000)
  .option('--random-ids', 'ids of version 4, as clients may choose them, instead of time-ordered ones')
  .option('--release <commit...>', 'past releases to measure on the same records')
  .option('--json', 'machine-readable')
  .action(async (options: { records: number; json?: boolean }) =>
    print(await (await import('./storage/sink.js')).sink(options), options.json),
  );

program
  .command('search')
  .description('GET /logs with each kind of filter on a large database, with a cold cache and during writes')
  .option('--records <n>', 'size of the database', count, 10_000_000)
  .option('--samples <n>', 'of each filter (0 only fills the database)', countOrNone, 20)
  .option('--rate <n>', 'records a second that are written meanwhile', count, 2000)
  .option('--only <text...>', 'only the filters whose name begins with one of these')
  .option('--folder <path>', 'keep the database there, and use it again')
  .option('--json', 'machine-readable')
  .action(async (options: { records: number; samples: number; rate: number; json?: boolean }) =>
    print(await (await import('./storage/search.js')).search(options), options.json),
  );

program
  .command('kills')
  .description('kill -9 of consumer, broker and PostgreSQL in turns, under load; counts must match')
  .option('--rounds <n>', 'how many', count, 100)
  .option('--rate <n>', 'records a second', count, 2000)
  .option('--json', 'machine-readable')
  .action(async (options: { rounds: number; rate: number; json?: boolean }) =>
    print(await (await import('./storage/kills.js')).kills(options), options.json),
  );

addOtherProgramBenchmarks(program, count, print);

program
  .command('leases')
  .description(
    'holders killed and stopped, with Consul, etcd, Redlock and PostgreSQL beside; changes of leader; CPU of many leases',
  )
  .option('--only <parts>', 'holders, leaders or cost', someOf(['holders', 'leaders', 'cost']), [])
  .option('--trials <n>', 'of each harm to a holder', count, 10)
  .option('--changes <n>', 'of the leader, which is stopped until another one leads', count, 50)
  .option('--kills <n>', 'of these changes, those by kill -9', countOrNone, 2)
  .option('--serve <ms>', 'for which each new leader is left alone', countOrNone, 1000)
  .option('--crowd <n>', 'holders of each time to live during those changes', count, 20)
  .option('--loops <n>', 'busy loops during those changes', countOrNone, 0)
  .option('--leases <n>', 'whose cost is measured', count, 1000)
  .option('--holders <n,n>', 'over how many holders they are spread', counts, [10, 100, 1000])
  .option('--seconds <n>', 'how long CPU time is measured in each case', count, 20)
  .option('--json', 'machine-readable')
  .action(async (options: LeasesOptions & { json?: boolean }) =>
    print(await (await import('./leases/leases.js')).leases(options), options.json),
  );

const KAFKA_TRIALS = ['arrivals', 'half-killed', 'half-killed-on-lanes', 'brokers-away'];
program
  .command('scale')
  .description('three coordinators and a gateway by the number of members: CPU, memory, status, a killed leader')
  .option('--members <n,n>', 'sizes of the cluster', counts, [100, 1000, 10_000])
  .option('--seconds <n>', 'how long each is watched', count, 12)
  .option('--kills <n>', 'of the leader, at each size', countOrNone, 3)
  .option('--reads <n>', 'of the status, 23 s apart', count, 5)
  .option('--restarts <kinds>', 'instead: follower, leader, old-agents', someOf(['follower', 'leader', 'old-agents']))
  .option('--calls', 'each member reports 50 routes and calls to five targets', false)
  .option('--kafka <brokers>', 'on real Kafka, with --calls and with heartbeats spread over the second', count)
  .option('--trials <names>', `instead, on Kafka: ${KAFKA_TRIALS.join(', ')}`, someOf(KAFKA_TRIALS))
  .option('--coordinators <n>', 'in the trials that kill members; a small machine may fit only one', count, 3)
  .option('--light', 'in those trials, members report no routes and beat in bunches, for a small machine', false)
  .option('--release <commit>', 'a past release that plays the trials too')
  .option('--compact', 'heartbeats in the compact format', false)
  .option('--json', 'machine-readable')
  .action(async (options: ScaleOptions & { json?: boolean }) =>
    print(await (await import('./scale/scale.js')).scale(options), options.json),
  );

program
  .command('durable-intake')
  .description('answers and throughput of the embedded bus and database on a disk; a past release beside')
  .option('--rounds <n>', 'of each load', count, 7)
  .option('--release <commit>', 'a past release to run beside, such as 97d81d15')
  .option('--json', 'machine-readable')
  .action(async ({ rounds, release, json }: { rounds: number; release?: string; json?: boolean }) =>
    print(await (await import('./durable-intake.js')).durableIntake({ rounds, release }), json),
  );

program
  .command('intake')
  .description('what a log record costs the producer, from a file and posted; a past release beside')
  .option('--records <n>', 'of each case', count, 200_000)
  .option('--release <commit>', 'a past release to run beside, such as bef4165')
  .option('--json', 'machine-readable')
  .action(async (options: { records: number; release?: string; json?: boolean }) =>
    print(
      await (await import('./intake.js')).intake({ records: options.records, release: options.release }),
      options.json,
    ),
  );

program
  .command('tracing')
  .description('CPU time with tracing at 10 % sampling; the same services without tracing beside')
  .option('--rounds <n>', 'of each load', count, 16)
  .option('--only <parts>', 'cluster or proxy', someOf(['cluster', 'proxy']), [])
  .option('--json', 'machine-readable')
  .action(async (options: { rounds: number; only: readonly string[]; json?: boolean }) =>
    print(await (await import('./tracing.js')).tracing(options), options.json),
  );

program
  .command('detection')
  .description(
    `harm of every kind until the gateway shows it, and serf beside: ${CASE_KEYS.join(', ')}; --trials 4 takes a minute or two`,
  )
  .option('--trials <n>', 'of each case', count, 50)
  .option('--only <cases>', 'some of them, with commas between', someOf(CASE_KEYS), [])
  .option('--json', 'machine-readable')
  .action(async (options: { trials: number; only: readonly string[]; json?: boolean }) => {
    const isApart = process.env[INSIDE] !== undefined;
    const code = isApart ? null : await runInside(process.env);
    if (code === null)
      print(await (await import('./detection/detection.js')).detection({ ...options, isApart }), options.json);
    else process.exitCode = code;
  });

const BROKER_HARMS = HARMS.map(({ key }) => key);
program
  .command('brokers')
  .description(`logs and heartbeats on three Kafka brokers, each harmed in turn: ${BROKER_HARMS.join(', ')}`)
  .option('--only <harms>', 'some of them, with commas between', someOf(BROKER_HARMS), [])
  .option('--brokers <n>', 'how many of the brokers are harmed in turn', count, 3)
  .option('--json', 'machine-readable')
  .action(async (options: BrokersOptions & { json?: boolean }) => {
    if (process.env[INSIDE] !== undefined)
      return print(await (await import('./brokers/brokers.js')).brokers(options), options.json);
    const code = await runInsideWithKafka(process.env);
    if (code === null) throw new Error('this needs Linux with `unshare`, `nsenter` and `ip`');
    process.exitCode = code;
  });

addShopBenchmarks(program, count, print);
addPagingBenchmarks(program, count, print);
addOverloadBenchmark(program, count, print);
addServerBenchmark(program, count, someOf, print);

program
  .command('heartbeats')
  .description(
    'beats through real Kafka into the state of one coordinator: a backlog worked off, and what a beat costs',
  )
  .option('--nodes <n>', 'members that beat', count, 10_000)
  .option('--beats <n>', 'of all of them', count, 1_000_000)
  .option('--json', 'machine-readable')
  .action(async (options: { nodes: number; beats: number; json?: boolean }) =>
    print(await (await import('./heartbeats.js')).heartbeats(options), options.json),
  );

program
  .command('gray')
  .description('one instance lives and serves badly; HAProxy and nginx beside')
  .option('--seconds <n>', 'duration of each fault (default: 30, or 15 at low rates)', count)
  .option('--only <text>', 'only the faults with this in their name, such as 400', '')
  .option('--json', 'machine-readable')
  .action(async ({ json, ...options }: { json: boolean; seconds?: number; only: string }) =>
    print(await (await import('./gateway/gray.js')).gray(options), json),
  );

program
  .command('grpc')
  .description('gRPC calls under faults and a deploy, and for each CPU second; HAProxy and nginx beside')
  .option('--only <parts>', 'some of them, with commas between', someOf([...FAULTS, 'deploy', 'cost']), [])
  .option('--calls <n>', 'to each side during a fault', count, 3000)
  .option('--rounds <n>', 'turns of each proxy', count, 10)
  .option('--json', 'machine-readable')
  .action(async (options: GrpcOptions & { json?: boolean }) =>
    print(await (await import('./grpc/grpc.js')).grpc(options), options.json),
  );

program
  .command('rates')
  .description('fixed rates at quick, slow, hung and overloaded members; nginx beside')
  .option('--only <pattern>', 'only the cases whose name matches, such as hung', '')
  .option('--json', 'machine-readable')
  .action(async (options: { json?: boolean; only: string }) =>
    print(await (await import('./gateway/rates.js')).rates(options), options.json),
  );

program
  .command('proxy')
  .alias('gateway-cost')
  .description('requests for each second of CPU time; HAProxy, nginx, http-proxy-3 and minimal proxies in Node beside')
  .option('--rounds <n>', 'turns of each', count, 7)
  .option('--requests <n>', 'of a turn', count, 10_000)
  .option('--connections <n>', 'requests under way at once', count, 32)
  .option('--threads <n>', 'above 1: one more gateway beside, with so many threads', count, 1)
  .option('--node-args <args>', 'arguments of Node for one more gateway beside; may be repeated', collectArgs, [])
  .option('--release <commit>', 'a past release whose gateway runs beside')
  .option('--json', 'machine-readable')
  .action(async (options: CostOptions & { json?: boolean }) =>
    print(await (await import('./gateway/cost.js')).cost(options), options.json),
  );

program
  .command('gateway-group')
  .description('one gateway, and three behind HAProxy: requests a second, and one of them killed and started again')
  .option('--rounds <n>', 'turns of each', count, 10)
  .option('--requests <n>', 'of a turn', count, 2500)
  .option('--connections <n>', 'requests under way at once', count, 32)
  .option('--rate <n>', 'requests a second while one is killed', count, 200)
  .option('--json', 'machine-readable')
  .action(async (options: GroupOptions & { json?: boolean }) =>
    print(await (await import('./gateway/group.js')).group(options), options.json),
  );

const GOSSIP_PARTS = ['processes', 'scale', 'zones', 'coordinates', 'coordinator', 'fanout', 'slow', 'packets'];
program
  .command('gossip')
  .description(`gossip alone, simulated and on real processes with serf beside: ${GOSSIP_PARTS.join(', ')}`)
  .option('--only <parts>', 'some of them, with commas between', someOf(GOSSIP_PARTS), [])
  .option('--members <n,n>', 'simulated sizes, with commas between', counts, [10, 100, 1000, 10_000])
  .option('--processes <n>', 'of each real cluster', count, 16)
  .option('--trials <n>', 'of each harm', count, 6)
  .option('--packets <n>', 'damaged ones', count, 1_000_000)
  .option('--json', 'machine-readable')
  .action(async (options: GossipOptions & { json?: boolean }) =>
    print(await (await import('./gossip/gossip.js')).gossip(options), options.json),
  );

program
  .command('soak')
  .description('a busy machine: false verdicts while every core is kept hot')
  .option('--minutes <n>', 'how long', minutes, 10)
  .option('--hot-loops <n>', 'processes that burn a core each (default: one per core)', count)
  .option('--json', 'machine-readable')
  .action(async (options: { minutes: number; hotLoops?: number; json?: boolean }) =>
    print(
      await (await import('./soak.js')).soak({ minutes: options.minutes, hotLoops: options.hotLoops }),
      options.json,
    ),
  );

program
  .command('hour')
  .description('the whole product under kills, freezes and dropped packets from a seed; fails if a promise is broken')
  .option('--minutes <n>', 'how long faults are made', minutes, 60)
  .option('--seed <n>', 'the same seed gives the same faults (default: a random one)', countOrNone)
  .action(async (options: { minutes: number; seed?: number }) => {
    if (process.env[INSIDE] !== undefined) process.exit(await (await import('./hour/hour.js')).hour(options));
    const code = await (await import('./hour/shop.js')).withInstalledShop(runInsideWithKafka);
    if (code === null) throw new Error('this needs Linux with `unshare`, `nsenter`, `ip` and `iptables`');
    process.exitCode = code;
  });

if (process.argv.length < 3) program.outputHelp();
else {
  try {
    await program.parseAsync();
  } catch (error) {
    console.error(`bench: ${messageOf(error)}`);
    // Do not wait for pending work: every benchmark has cleaned up by now.
    process.exit(1);
  }
}
