/** Commands of ioredis. Only its newest versions have channels, so `sendCommand` is wrapped in all. */
import { before, fieldsOf, safely } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { privateSlot } from '../hooks/private-slot.js';
import { addressOf, CallTable } from '../observe/call-table.js';
import type { CallRule } from '../observe/call.js';
import { classIn, classOf, failureOf } from '../observe/failure.js';
import { AFTER_CLOSE } from './connections.js';
import type { Integration } from './integration.js';
import { BLOCKING, failureOfReply } from './redis-protocol.js';

interface Place {
  readonly host?: string;
  readonly port?: number;
}

interface Redis {
  readonly status: string;
  readonly retryAttempts: number;
  readonly stream?: { readonly errored?: unknown };
  readonly options: Place & { readonly path?: string; readonly sentinels?: readonly Place[] | null };
}

interface Command extends Record<'resolve' | 'reject', (outcome: unknown) => unknown> {
  readonly name: string;
}

/** Most errors of ioredis itself have neither code nor type. */
const MESSAGES = [
  [/^(?:Command timed out|Socket timeout)/, 'timeout'],
  [/^Connection (?:in subscriber|is in monitoring) mode/, 'local'],
] as const;
const seen = privateSlot<true>();
/** The program has closed these clients while they worked. */
const closed = new WeakSet<Redis>();

/** Also one that has not failed on its way to the first connection. */
const works = ({ status, retryAttempts, stream }: Redis): boolean =>
  status === 'ready' || (status !== 'end' && retryAttempts === 0 && !stream?.errored);

const COMMAND: CallRule = {
  failureOf(error) {
    const { name, message } = fieldsOf(error);
    if (name !== 'ReplyError')
      return failureOf(error, classIn(MESSAGES, String(message)) ?? classOf(error) ?? 'connect');
    return failureOfReply(error);
  },
};
const BLOCKING_COMMAND: CallRule = { ...COMMAND, kind: 'open-ended' };

function patch(exports: unknown): void {
  const prototype = prototypeOf(exports, 'default');
  before(prototype, 'connect', (redis: Redis) => closed.delete(redis));
  before(prototype, 'disconnect', (redis: Redis, [reconnects]) => works(redis) && !reconnects && closed.add(redis));
  before(prototype, 'sendCommand', (redis: Redis, [given]) => {
    const { options } = redis;
    const command = given as Command;
    // A command that was queued is sent again.
    if (CallTable.current === null || seen.get(command)) return;
    seen.set(command, true);
    const { host, port } = options.sentinels?.[0] ?? options;
    const rule = closed.has(redis) ? AFTER_CLOSE : BLOCKING.test(command.name) ? BLOCKING_COMMAND : COMMAND;
    if (command.name === 'quit' && works(redis)) closed.add(redis);
    const call = CallTable.current.begin('redis', options.path || addressOf(host, port), rule);
    // A handler on its promise would hide an unhandled rejection.
    const { resolve, reject } = command;
    command.resolve = (result) => {
      safely(() => call.succeeded());
      return resolve.call(command, result);
    };
    command.reject = (error) => {
      safely(() => call.failed(error));
      return reject.call(command, error);
    };
  });
}

export const ioredis: Integration = { module: 'ioredis', majors: [4, 6], patches: { 'built/index.js': patch } };
