/** Commands of ioredis. Only its newest versions have channels, so `sendCommand` is wrapped in all. */
import { before, fieldsOf } from '../hooks/guards.js';
import { prototypeOf, whenLoaded } from '../hooks/libraries.js';
import { addressOf, CallTable } from './call-table.js';
import { type CallRule, failureOf } from './call.js';

interface Place {
  readonly host?: string;
  readonly port?: number;
}

interface Redis {
  readonly options: Place & { readonly path?: string; readonly sentinels?: readonly Place[] | null };
}

const SERVER_FAULT = /^(?:LOADING|READONLY|OOM|MISCONF|NOAUTH|WRONGPASS|BUSY|CLUSTERDOWN|MASTERDOWN|NOREPLICAS)\b/;
const BLOCKING = /^(?:b[lrz]m?(?:pop|move)|xread|wait)/i;
const SEEN = Symbol('muster.seen');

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
      const command = given as { readonly name: string; [SEEN]?: true };
      // A command that was queued is sent again.
      if (CallTable.current === null || command[SEEN]) return;
      command[SEEN] = true;
      const { host, port } = options.sentinels?.[0] ?? options;
      const rule = BLOCKING.test(command.name) ? BLOCKING_COMMAND : COMMAND;
      const call = CallTable.current.begin('redis', options.path || addressOf(host, port), rule);
      // A handler on its promise would hide an unhandled rejection.
      before(command, 'resolve', () => call.succeeded());
      before(command, 'reject', (_, [error]) => call.failed(error));
    });
  });
