/**
 * Ties a reply that a transport of NestJS cannot send to the message that it answers. The transport knows only the
 * value, and encodes it in the turn of the event loop in which the handler has given it.
 */
import { before, fieldsOf, type Method, oncePerPrototype, safely, wrap } from '../hooks/guards.js';
import { prototypeOf, whenLoaded } from '../hooks/libraries.js';

export const SERVER_FILE = '@nestjs/microservices/server/server.js';

type Fail = (error: unknown) => void;

/** Holds the replies of this turn of the event loop, the oldest first. */
let replies: (readonly [value: unknown, fail: Fail])[] = [];
let atEndOfTurn: (() => void)[] = [];

function endTurn(): void {
  const due = atEndOfTurn;
  [replies, atEndOfTurn] = [[], []];
  for (const run of due) safely(run);
}

/** Calls `run` once the transport has had its chance to encode the replies of this turn. */
export function afterReplies(run: () => void): void {
  if (atEndOfTurn.push(run) === 1) setImmediate(endTurn);
}

export function noteReply(value: unknown, fail: Fail): void {
  if (replies.push([value, fail]) === 1) afterReplies(() => undefined);
}

/** A gateway may reply with an event, of which only `data` is sent. */
export function failReply(value: unknown, error: unknown): void {
  const at = replies.findIndex(([reply]) => reply === value || (value !== undefined && fieldsOf(reply).data === value));
  if (at >= 0) replies.splice(at, 1)[0]?.[1](error);
}

/** NestJS gets the derived promise, so a rejection that it does not handle stays unhandled. */
const watchRespond =
  (respond: Method): Method =>
  (...args) => {
    const fail = (error: unknown): never => {
      safely(() => failReply(fieldsOf(args[0]).response, error));
      throw error;
    };
    try {
      const result = respond(...args);
      return result instanceof Promise ? result.catch(fail) : result;
    } catch (error) {
      return fail(error);
    }
  };

const patch = oncePerPrototype((prototype) =>
  before(prototype, 'send', (_, args) => {
    if (typeof args[1] === 'function') args[1] = watchRespond(args[1] as Method);
  }),
);

/** Takes the exports of `SERVER_FILE`. All transports but that of gRPC reply through its class. */
export function observeReplies(classes: unknown): void {
  const prototype = prototypeOf(classes, 'Server');
  if (prototype) patch(prototype as object);
}

const watchPacket = (send: Method): Method =>
  function (...args) {
    try {
      return send.apply(this, args);
    } catch (error) {
      safely(() => failReply((fieldsOf(args[0]).data as unknown[]).at(-1), error));
      throw error;
    }
  };

let observesSocketIo = false;

/** Socket.IO encodes every packet in one method, and NestJS only logs what that throws. */
export function observeSocketIoReplies(): void {
  if (observesSocketIo) return;
  observesSocketIo = true;
  whenLoaded('socket.io/dist/client.js', (exports) => wrap(prototypeOf(exports, 'Client'), '_packet', watchPacket));
}
