/**
 * One member of a Raft group in a process of its own, as a coordinator runs it, driven over IPC. It keeps a count of
 * what was applied.
 */
import { dirname } from 'node:path';
import { RaftNode } from '@muster/raft-node';
import { syncs } from './disk.js';

/** A request from the benchmark. The reply has the same id. */
export type Command =
  | { readonly id: number; readonly kind: 'propose'; readonly bytes: number; readonly timeoutMs: number }
  | {
      readonly id: number;
      readonly kind: 'many';
      readonly bytes: number;
      readonly count: number;
      readonly lanes: number;
    }
  | {
      readonly id: number;
      readonly kind: 'paced';
      readonly bytes: number;
      readonly count: number;
      readonly perSecond: number;
    }
  | { readonly id: number; readonly kind: 'syncs'; readonly count: number }
  | { readonly id: number; readonly kind: 'transfer'; readonly to: string; readonly timeoutMs: number }
  | { readonly id: number; readonly kind: 'follows' }
  | { readonly id: number; readonly kind: 'peers'; readonly addresses: Readonly<Record<string, string>> };

export type Said =
  | { readonly started: string }
  | { readonly role: string; readonly term: number }
  | { readonly failed: string }
  | { readonly id: number; readonly value: unknown }
  | { readonly id: number; readonly error: string };

let applied = 0;
const machine = {
  apply: () => (applied += 1),
  snapshot: () => Buffer.from(String(applied)),
  restore: (data: Uint8Array) => (applied = Number(Buffer.from(data).toString())),
};
const send = (said: Said): void => {
  if (process.connected) process.send?.(said);
};
const end = (text: string): never => {
  send({ failed: text });
  process.exit(1);
};

const setup = JSON.parse(process.argv[2] ?? '') as {
  readonly nodeId: string;
  readonly storePath: string;
  readonly voters: readonly string[];
  readonly addresses: Readonly<Record<string, string>>;
};
const peersOf = (addresses: Readonly<Record<string, string>>): Parameters<RaftNode['setPeers']>[0] => ({
  peers: Object.entries(addresses).map(([nodeId, address]) => ({ nodeId, address, storeId: null })),
  removedStoreIds: [],
});
const { nodeId, storePath, voters } = setup;
const node = await RaftNode.start(
  {
    nodeId,
    storePath,
    clusterId: 'bench',
    secret: 'bench',
    host: '127.0.0.1',
    port: 0,
    peers: peersOf(setup.addresses),
    found: { voters, outgoing: [], learners: [] },
    onRole: ({ role, term }) => send({ role, term }),
    onFailed: end,
  },
  machine,
).catch((error: unknown) => end(String(error)));

/** Makes `count` proposals, `lanes` at a time. Samples are milliseconds. */
async function many(
  count: number,
  lanes: number,
  data: Uint8Array,
): Promise<{ readonly tookMs: number; readonly samples: readonly number[] }> {
  const samples: number[] = [];
  let begun = 0;
  const startedMs = performance.now();
  const lane = async (): Promise<void> => {
    while (begun < count) {
      begun += 1;
      const sinceMs = performance.now();
      await node.propose(data, 30_000);
      samples.push(performance.now() - sinceMs);
    }
  };
  await Promise.all(Array.from({ length: lanes }, lane));
  return { tookMs: performance.now() - startedMs, samples };
}

/** Proposes at a fixed rate without waiting for replies. Returns each latency and scheduling delay in milliseconds. */
async function paced(
  count: number,
  perSecond: number,
  data: Uint8Array,
): Promise<{ readonly tookMs: number; readonly samples: readonly number[]; readonly lateMs: readonly number[] }> {
  const samples: number[] = [];
  const lateMs: number[] = [];
  const answers: Promise<void>[] = [];
  const startedMs = performance.now();
  const one = async (sinceMs: number): Promise<void> => {
    await node.propose(data, 30_000);
    samples.push(performance.now() - sinceMs);
  };
  await new Promise<void>((done) => {
    const timer = setInterval(() => {
      const nowMs = performance.now();
      const due = Math.min(count, Math.floor(((nowMs - startedMs) * perSecond) / 1000));
      for (let begun = answers.length; begun < due; begun++) {
        lateMs.push(nowMs - startedMs - ((begun + 1) * 1000) / perSecond);
        answers.push(one(nowMs));
      }
      if (due < count) return;
      clearInterval(timer);
      done();
    }, 1);
  });
  await Promise.all(answers);
  return { tookMs: performance.now() - startedMs, samples, lateMs };
}

function execute(command: Command): Promise<unknown> {
  switch (command.kind) {
    case 'propose':
      return node.propose(new Uint8Array(command.bytes), command.timeoutMs);
    case 'many':
      return many(command.count, command.lanes, new Uint8Array(command.bytes));
    case 'paced':
      return paced(command.count, command.perSecond, new Uint8Array(command.bytes));
    case 'syncs':
      return Promise.resolve(syncs(dirname(storePath), command.count));
    case 'transfer':
      return node.transfer(command.to, command.timeoutMs);
    case 'follows':
      return node
        .status()
        .then(
          ({ role, peers }) =>
            role === 'leader' &&
            peers.length === voters.length - 1 &&
            peers.every(({ state, match }) => state === 'replicate' && match > 0),
        );
    case 'peers':
      node.setPeers(peersOf(command.addresses));
      return Promise.resolve();
  }
}

process.on('message', (command: Command) => {
  execute(command).then(
    (value) => send({ id: command.id, value }),
    (error: unknown) => send({ id: command.id, error: String(error) }),
  );
});
process.on('disconnect', () => process.exit(0));
send({ started: node.address });
