/**
 * Observes the calls of `@grpc/grpc-js`. The channel is wrapped and not `Client`, because a generated client keeps the
 * methods that `Client` had when it was made.
 */
import type { CallStep } from '@muster/contracts';
import { classOfGrpcFault, GRPC_FAULTS } from '@muster/counting';
import { after, before, fieldsOf } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { CallTable, TELEMETRY } from '../observe/call-table.js';
import type { Call } from '../observe/call.js';
import { privateIp, withoutPort } from '../observe/hosts.js';
import { observeGrpcServer, observeGrpcStatuses } from './grpc-server.js';
import type { Integration } from './integration.js';

interface Channel {
  getTarget(): string;
  getConnectivityState(connects: boolean): number;
}

const CANCELLED = 1;
const EXHAUSTED = { status: 8, name: 'RESOURCE_EXHAUSTED' };
const READY = 2;
const PEER_EVERY_MS = 1000;
/** A channel that the program has closed is in this state. It fails calls that have not started as `UNAVAILABLE`. */
const SHUTDOWN = 4;
/** Splits a target such as `dns:billing:50051`, `dns://8.8.8.8/billing` or `muster:///billing`. */
const TARGET = /^(\w+):(?:\/\/[^/]*\/)?([^,?]+)/;

const peerReadAtMs = new WeakMap<Channel, number>();

/**
 * Finds the step at which a call failed, which only the text of its details gives. Details that come over a working
 * channel are ignored, because they describe the server's own calls.
 */
function stepOf(channel: Channel, details: string): CallStep | undefined {
  if (channel.getConnectivityState(false) === READY) return undefined;
  if (/^Name resolution failed|waiting for name resolution/.test(details)) return 'lookup';
  return /^No connection established|Waiting for LB pick/.test(details) ? 'connect' : undefined;
}

/** Notes the IP address behind a gRPC target. A channel resolves names itself, so its sockets show no target. */
function notePeer(channel: Channel, made: { getPeer(): string }, { target }: Call): void {
  if (target.scheme !== 'grpc' || target.usedAtMs - (peerReadAtMs.get(channel) ?? -Infinity) < PEER_EVERY_MS) return;
  peerReadAtMs.set(channel, target.usedAtMs);
  const ip = privateIp(withoutPort(made.getPeer()));
  if (ip !== undefined) CallTable.current?.socketsTo(target.address).leadTo([ip]);
}

/**
 * An answer beyond a limit of size fails the call, although its status is otherwise a refusal, as of a request that is
 * too large. The client's own status has no metadata. The sizes get their unit, because bare numbers are redacted.
 */
function whyAnswerIsTooLarge(details: string, metadata: unknown): string | undefined {
  const isOwn = (): boolean => Object.keys((metadata as { getMap(): object }).getMap()).length === 0;
  const isAnswer =
    details.startsWith('Sent message larger') || (/^Received message .*larger than/.test(details) && isOwn());
  return isAnswer ? details.replaceAll(/\d+/g, '$& bytes') : undefined;
}

function patch(exports: unknown): void {
  observeGrpcServer(prototypeOf(exports, 'Server'));
  after(prototypeOf(exports, 'Channel'), 'createCall', (made: { getPeer(): string }, channel: Channel, [method]) => {
    before(made, 'start', (_, [, listener]) => {
      const call = begin(channel.getTarget(), String(method));
      if (call === undefined) return;
      before(listener, 'onReceiveStatus', (_listener, [status]) => {
        const { code, details, metadata } = fieldsOf(status);
        const fault = GRPC_FAULTS.get(code);
        const step = fault === undefined ? undefined : stepOf(channel, String(details));
        notePeer(channel, made, call);
        const tooLarge = code === EXHAUSTED.status ? whyAnswerIsTooLarge(String(details), metadata) : undefined;
        if (code === CANCELLED) call.drop();
        else if (tooLarge !== undefined) call.end({ class: 'remote', code: EXHAUSTED.name, error: tooLarge }, metadata);
        else if (fault === 'UNAVAILABLE' && channel.getConnectivityState(false) === SHUTDOWN)
          call.end({ class: 'local', code: fault, error: details }, metadata);
        else
          call.end(
            fault === undefined ? undefined : { class: classOfGrpcFault(fault), code: fault, error: details, step },
            metadata,
          );
      });
    });
  });
}

export const grpc: Integration = {
  module: '@grpc/grpc-js',
  majors: [1, 1],
  patches: {
    'build/src/index.js': patch,
    'build/src/server-call.js': observeGrpcStatuses,
    'build/src/server-interceptors.js': observeGrpcStatuses,
  },
};

/**
 * Begins a call that never counts as overdue, because a channel does not know which calls are streams. A call that
 * hangs fails at its deadline.
 */
function begin(target: string, method: string): Call | undefined {
  const [, resolver, name = ''] = TARGET.exec(target) ?? [];
  const scheme = method.startsWith('/opentelemetry.') ? TELEMETRY : resolver === 'muster' ? 'muster' : 'grpc';
  const address = resolver === 'dns' && !/:\d+$/.test(name) ? `${name}:443` : name;
  return CallTable.current?.begin(scheme, address, { kind: 'open-ended', isAwaited: true });
}
