/** Finds the replies that the transports of NestJS cannot send. */
import { before, fieldsOf, type Method, oncePerPrototype, safely, wrap } from '../hooks/guards.js';
import { prototypeOf, whenLoaded } from '../hooks/libraries.js';
import { failReply } from '../observe/replies.js';

export const SERVER_FILE = '@nestjs/microservices/server/server.js';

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
