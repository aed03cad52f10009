/** Client and server for one request and one reply over TCP. */
import type { Server as HttpServer } from 'node:http';
import { connect, type Socket } from 'node:net';
import { markOwn } from '@muster/net';
import { unmappedIp } from '@muster/base';
import type { Address } from '@muster/gossip';
import { STREAM_BYTES_MAX, type Secrecy } from './wire/envelope.js';
import { WireError } from './wire/msgpack.js';
import { StreamReader, type StreamMessage } from './wire/stream.js';

/** Time limit for a whole stream. Milliseconds. */
export const STREAM_MS_MAX = 10_000;
/** Limit on concurrent incoming streams. */
const STREAMS_MAX = 128;
/** Limit on the bytes buffered by all incoming streams. */
const HELD_BYTES_MAX = 4 * STREAM_BYTES_MAX;

/**
 * Sends `question` and resolves with the reply. Rejects on timeout, connection failure or an invalid reply. The address
 * may be a name, which is resolved each time.
 */
export function ask(to: Address, question: Buffer, secrecy: Secrecy, timeLimitMs: number): Promise<StreamMessage> {
  return new Promise((resolve, reject) => {
    const socket = markOwn(connect({ host: to.host, port: to.port, noDelay: true }));
    const reader = new StreamReader(secrecy);
    const end = (settle: () => void): void => {
      clearTimeout(timer);
      socket.destroy();
      settle();
    };
    const timer = setTimeout(
      () => end(() => reject(new Error(`no answer within ${Math.round(timeLimitMs)} ms`))),
      timeLimitMs,
    );
    // A request under way must not keep the process alive after its member has closed.
    socket.unref();
    timer.unref();
    socket.on('error', (error) => end(() => reject(error)));
    socket.on('end', () => end(() => reject(new Error('it closed the connection without an answer'))));
    socket.on('data', (piece) => {
      try {
        const answer = reader.take(piece);
        if (answer !== null) end(() => resolve(answer));
      } catch (error) {
        end(() => reject(error));
      }
    });
    socket.write(question);
  });
}

export interface StreamHost {
  readonly secrecy: Secrecy;
  /** Takes over connections that begin with a capital letter, which no gossip message does. */
  readonly http: HttpServer | null;
  /** Returns the reply, or null for none. */
  readonly answer: (message: StreamMessage) => Buffer | null;
  readonly onBroken: (from: string, error: Error) => void;
  readonly onBusy: (from: string) => void;
}

export class StreamServer {
  private readonly sockets = new Set<Socket>();
  private heldBytes = 0;

  constructor(private readonly host: StreamHost) {}

  serve(socket: Socket): void {
    const from = `${unmappedIp(socket.remoteAddress)}:${socket.remotePort}`;
    socket.on('error', () => socket.destroy());
    if (this.sockets.size >= STREAMS_MAX) {
      this.host.onBusy(from);
      socket.destroy();
      return;
    }
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));
    const timer = setTimeout(() => socket.destroy(), STREAM_MS_MAX);
    socket.once('close', () => clearTimeout(timer));
    // A client that half-closes after its request still gets the reply.
    const finish = (): unknown => socket.end();
    socket.once('end', finish);
    socket.once('data', (first) => {
      if (this.host.http === null || !isLetter(first[0])) return this.read(socket, first, from);
      clearTimeout(timer);
      this.sockets.delete(socket);
      socket.off('end', finish);
      socket.pause();
      socket.unshift(first);
      this.host.http.emit('connection', socket);
      socket.resume();
    });
  }

  close(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  private read(socket: Socket, first: Buffer, from: string): void {
    const reader = new StreamReader(this.host.secrecy);
    socket.once('close', () => (this.heldBytes -= reader.bytes));
    const take = (piece: Buffer): void => {
      const before = reader.bytes;
      try {
        const message = reader.take(piece);
        if (message === null) {
          if (this.heldBytes + reader.bytes - before > HELD_BYTES_MAX) throw new WireError('too much comes in at once');
          return;
        }
        socket.off('data', take);
        socket.resume();
        const answer = this.host.answer(message);
        if (answer === null) socket.destroy();
        else socket.end(answer);
      } catch (error) {
        socket.destroy();
        if (!(error instanceof WireError)) throw error;
        this.host.onBroken(from, error);
      } finally {
        this.heldBytes += reader.bytes - before;
      }
    };
    socket.on('data', take);
    take(first);
  }
}

const isLetter = (byte = 0): boolean => byte >= 0x41 && byte <= 0x5a;
