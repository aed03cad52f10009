/** Calls of `@grpc/grpc-js`, at its channel: generated clients keep the methods that `Client` had when they were made. */
import type { FailureClass } from '@muster/contracts';
import { after, before, fieldsOf } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { GRPC_FAULTS } from '../vitals/grpc-faults.js';
import { CallTable, TELEMETRY } from '../observe/call-table.js';
import type { Call } from '../observe/call.js';
import type { Integration } from './integration.js';

interface Channel {
  getTarget(): string;
  getConnectivityState(connects: boolean): number;
}

const CANCELLED = 1;
/** The state of a channel that the program has closed. It fails the calls that have not started as `UNAVAILABLE`. */
const SHUTDOWN = 4;
const CLASSES: Readonly<Record<string, FailureClass>> = { DEADLINE_EXCEEDED: 'timeout', UNAVAILABLE: 'connect' };
/** Such as `dns:billing:50051`, `dns://8.8.8.8/billing` or `muster:///billing`. */
const TARGET = /^(\w+):(?:\/\/[^/]*\/)?([^,?]+)/;

function patch(exports: unknown): void {
  after(prototypeOf(exports, 'Channel'), 'createCall', (made: object, channel: Channel, [method]) => {
    before(made, 'start', (_, [, listener]) => {
      const call = begin(channel.getTarget(), String(method));
      if (call === undefined) return;
      before(listener, 'onReceiveStatus', (_listener, [status]) => {
        const { code, details, metadata } = fieldsOf(status);
        const fault = GRPC_FAULTS.get(code);
        if (code === CANCELLED) call.drop();
        else if (fault === 'UNAVAILABLE' && channel.getConnectivityState(false) === SHUTDOWN)
          call.end({ class: 'local', code: fault, error: details }, metadata);
        else
          call.end(
            fault === undefined ? undefined : { class: CLASSES[fault] ?? 'remote', code: fault, error: details },
            metadata,
          );
      });
    });
  });
}

export const grpc: Integration = { module: '@grpc/grpc-js', majors: [1, 1], patches: { 'build/src/index.js': patch } };

/** A channel does not know which calls are streams, so none is overdue. Calls that hang fail at their deadline. */
function begin(target: string, method: string): Call | undefined {
  const [, resolver, name = ''] = TARGET.exec(target) ?? [];
  const scheme = method.startsWith('/opentelemetry.') ? TELEMETRY : resolver === 'muster' ? 'muster' : 'grpc';
  const address = resolver === 'dns' && !/:\d+$/.test(name) ? `${name}:443` : name;
  return CallTable.current?.begin(scheme, address, { kind: 'open-ended', isAwaited: true });
}
