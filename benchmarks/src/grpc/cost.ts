/** Unary calls for each CPU second of a proxy, and the gateway's memory for open streams. The proxies take turns. */
import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, type IncomingHttpHeaders } from 'node:http2';
import { memoryOf, processTree, threadsOf } from '../processes.js';
import { type BenchResult, spread } from '../report.js';
import { GRPC_PEERS, GRPC_PIPE } from './peers.js';
import { methodOf } from './service.js';
import { type Stage, startPeers } from './stage.js';

export const AT_ONCE = 32;
const CALLS_PER_TURN = 2500;
/** Not counted: V8 is still compiling. */
const WARM_UP_ROUNDS = 4;
const STREAMS = { count: 5000, perConnection: 500 };
/** One message of 100 bytes, behind gRPC's five bytes of framing. */
const MESSAGE = Buffer.concat([Buffer.of(0, 0, 0, 0, 100), Buffer.alloc(100, 'x')]);

const begin = (session: ClientHttp2Session, path: string): ClientHttp2Stream =>
  session
    .request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
      'grpc-timeout': '600S',
    })
    .end(MESSAGE);

/** Resolves with the first message of a stream that stays open. */
const openStream = (session: ClientHttp2Session, path: string): Promise<unknown> =>
  new Promise((resolve, reject) => {
    const refuse = (head: IncomingHttpHeaders): void => {
      if ('grpc-status' in head) reject(new Error(`a stream was refused: ${String(head['grpc-message'])}`));
    };
    begin(session, path).on('data', resolve).on('response', refuse).on('trailers', refuse).on('error', reject);
  });

/** Returns the calls for each CPU second of the proxy's processes. */
async function turn(session: ClientHttp2Session, path: string, pid: number): Promise<number> {
  const pids = processTree(pid);
  const used = (): number => pids.flatMap(threadsOf).reduce((sum, thread) => sum + thread.cpuSeconds, 0);
  const before = used();
  let leftCount = CALLS_PER_TURN;
  const callInTurn = async (): Promise<void> => {
    while (leftCount-- > 0) {
      const stream = begin(session, path).resume();
      let status: unknown;
      await once(
        stream.on('trailers', (trailers: IncomingHttpHeaders) => (status = trailers['grpc-status'])),
        'close',
      );
      if (status !== '0') throw new Error(`a call has ended with the status ${String(status)}`);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, callInTurn));
  return CALLS_PER_TURN / (used() - before);
}

export async function measureCost(stage: Stage, service: string, rounds: number): Promise<BenchResult[]> {
  await using cleanup = new AsyncDisposableStack();
  const members = await Promise.all([0, 1].map(() => stage.join(service, 0, cleanup)));
  const open = (url: string): ClientHttp2Session => cleanup.adopt(connect(url), (session) => session.destroy());
  const gateway = { name: 'our gateway', url: stage.server.url, pid: stage.gatewayPid };
  const runners = [gateway, ...(await startPeers([GRPC_PIPE, ...GRPC_PEERS], members, cleanup))].map((runner) => ({
    ...runner,
    session: open(runner.url),
    rates: [] as number[],
  }));
  for (let round = 1 - WARM_UP_ROUNDS; round <= rounds; round++)
    for (const { session, pid, rates } of round % 2 === 0 ? runners : runners.toReversed()) {
      const rate = await turn(session, methodOf(service, 'Get').path, pid);
      if (round > 0) rates.push(rate);
    }
  const beforeBytes = memoryOf(gateway.pid).rssBytes;
  for (let count = 0; count < STREAMS.count; count += STREAMS.perConnection) {
    const session = open(gateway.url);
    await Promise.all(
      Array.from({ length: STREAMS.perConnection }, () => openStream(session, methodOf(service, 'Watch').path)),
    );
  }
  const afterBytes = memoryOf(gateway.pid).rssBytes;
  const ours = runners[0]?.rates ?? [];
  const ofStreams = { case: `${STREAMS.count} open streams`, unit: 'MiB', n: 1 };
  return [
    ...runners.map(({ name, rates }) => ({
      case: name,
      metric: 'calls per CPU second',
      unit: 'count',
      ...spread(rates),
    })),
    ...runners.slice(1).map(({ name, rates }) => ({
      case: name,
      metric: 'ours to this',
      unit: 'ratio',
      ...spread(rates.map((theirs, round) => (ours[round] ?? 0) / theirs)),
    })),
    { ...ofStreams, metric: 'memory before', value: beforeBytes / 2 ** 20 },
    { ...ofStreams, metric: 'memory with them', value: afterBytes / 2 ** 20 },
  ];
}
