/** Commands of ioredis. Only its newest versions have channels, so `sendCommand` is wrapped in all. */
import { before, fieldsOf, safely } from '../hooks/guards.js';
import { prototypeOf, whenLoaded } from '../hooks/libraries.js';
import { privateSlot } from '../hooks/private-slot.js';
import { addressOf, CallTable } from './call-table.js';
import { type CallRule, failureOf } from './call.js';

interface Place {
  readonly host?: string;
  readonly port?: number;
}

interface Redis {
  readonly options: Place & { readonly path?: string; readonly sentinels?: readonly Place[] | null };
}

interface Command extends Record<'resolve' | 'reject', (outcome: unknown) => unknown> {
  readonly name: string;
}

const SERVER_FAULT = /^(?:LOADING|READONLY|OOM|MISCONF|NOAUTH|WRONGPASS|BUSY|CLUSTERDOWN|MASTERDOWN|NOREPLICAS)\b/;
const BLOCKING = /^(?:b[lrz]m?(?:pop|move)|xread|wait)/i;
const seen = privateSlot<true>();

const COMMAND: CallRule = {
  failureOf(error) {
    const { name, message } = fieldsOf(error);
    if (name !== 'ReplyError') return failureOf(error);
    const code = SERVER_FAULT.exec(String(message))?.[0];
    return code === undefined ? undefined : { code, error };
  },
};
const BLOCKING_COMMAND: CallRule = { ...COMMAND, kind: 'open-ended' };

export const observeRedis = (): void =>
  whenLoaded('ioredis/built/index.js', (ioredis) => {
    before(prototypeOf(ioredis, 'default'), 'sendCommand', ({ options }: Redis, [given]) => {
      const command = given as Command;
      // A command that was queued is sent again.
      if (CallTable.current === null || seen.get(command)) return;
      seen.set(command, true);
      const { host, port } = options.sentinels?.[0] ?? options;
      const rule = BLOCKING.test(command.name) ? BLOCKING_COMMAND : COMMAND;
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
  });
