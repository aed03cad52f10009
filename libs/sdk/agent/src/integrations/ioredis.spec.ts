/** Plays the steps of ioredis's cluster client in a fixed order, which a real failover leaves to chance. */
import { CallTable } from '../observe/call-table.js';
import { clusters } from '../observe/clusters.js';
import { ioredis } from './ioredis.js';

const [LOST, HEALTHY, SUCCESSOR] = ['10.0.0.1:6379', '10.0.0.2:6379', '10.0.0.3:6379'];
const [SLOT_OF_LOST, SLOT_OF_HEALTHY] = [0, 1];

class Redis {
  readonly options: object;

  constructor(address: string) {
    this.options = { host: address.split(':')[0], port: 6379, retryStrategy: null };
  }

  sendCommand(_command: object): void {}
}

class Cluster {
  readonly status = 'ready';
  readonly slots = [[LOST], [HEALTHY]];
  readonly startupNodes = [HEALTHY];
  readonly options = { scaleReads: 'master' };
  readonly offlineQueue = { toArray: () => [] };
  readonly nodes = (): never[] => [];

  sendCommand(_command: object): void {}

  handleError(_error: Error): void {}
}

ioredis.patches['built/index.js']?.({ default: Redis, Cluster } as never, '6.0.0');

let table: CallTable;
let cluster: Cluster;

beforeEach(() => {
  table = CallTable.current = new CallTable({
    nowMs: () => performance.now(),
    hasMessages: true,
    isWanted: () => true,
  });
  cluster = new Cluster();
});
afterEach(() => void (CallTable.current = null));

function send(slot: number) {
  const settle = (outcome: unknown): unknown => outcome;
  const command = { name: 'incr', getSlot: () => slot, resolve: settle, reject: settle };
  cluster.sendCommand(command);
  clusters.refresh();
  return command;
}

const tryAt = (address: string, command: object): void => new Redis(address).sendCommand(command);
const lose = (address: string): void =>
  table.socketsTo(address).failedToConnect({ class: 'connect', code: 'ECONNREFUSED' }, performance.now());
const outOfTries = (last: string): Error => new Error(`Too many Cluster redirections. Last error: ${last}`);
/** A report would leave out a replaced node on which no request has failed, so this asks the targets themselves. */
const listFailing = (): string[] => table.all().flatMap((target) => (target.hasFailedSince(0) ? target.url : []));

function failOver(): void {
  cluster.slots[SLOT_OF_LOST] = [SUCCESSOR];
  const command = send(SLOT_OF_LOST);
  tryAt(SUCCESSOR, command);
  command.resolve(1);
}

describe.each([
  ['the lost shard', SLOT_OF_LOST],
  ['a healthy shard', SLOT_OF_HEALTHY],
])('a command for %s that runs out of tries just after the failover', (_, slot) => {
  test.each(['ReplyError: CLUSTERDOWN The cluster is down', 'ReplyError: MOVED 1 10.0.0.2:6379'])(
    'is blamed on the lost node, if its last error is %s',
    (last) => {
      lose(LOST);
      const command = send(slot);
      cluster.handleError(new Error('CLUSTERDOWN The cluster is down'));
      tryAt(HEALTHY, command);
      failOver();
      tryAt(HEALTHY, command);
      command.reject(outOfTries(last));
      expect(listFailing()).toEqual([`redis://${LOST}`]);
    },
  );
});

test('a command that never waited for the lost node is blamed on its own', () => {
  lose(LOST);
  const command = send(SLOT_OF_HEALTHY);
  tryAt(HEALTHY, command);
  command.reject(outOfTries('ReplyError: MOVED 1 10.0.0.2:6379'));
  expect(listFailing()).toEqual([`redis://${HEALTHY}`]);
});

test("a successor's own error is its own, although the command has waited for the lost node", () => {
  lose(LOST);
  const command = send(SLOT_OF_LOST);
  tryAt(LOST, command);
  failOver();
  tryAt(SUCCESSOR, command);
  command.reject(Object.assign(new Error('OOM command not allowed'), { name: 'ReplyError' }));
  expect(listFailing()).toEqual([`redis://${SUCCESSOR}`]);
});
