/**
 * A member may answer an upload at once, with 413 for example, and close. The next write then fails, and Node would
 * destroy the socket with the answer unread. Here writing just stops; the reading side gets the answer or the end.
 */
import type { Socket } from 'node:net';

type Done = (error?: NodeJS.ErrnoException | null) => void;

const unlessClosed =
  (done: Done): Done =>
  (error) => {
    if (error?.code !== 'EPIPE' && error?.code !== 'ECONNRESET') done(error);
  };

export function keepEarlyAnswer(socket: Socket): void {
  const [write, writev] = [socket._write.bind(socket), socket._writev?.bind(socket)];
  socket._write = (chunk, encoding, done) => write(chunk, encoding, unlessClosed(done));
  if (writev !== undefined) socket._writev = (chunks, done) => writev(chunks, unlessClosed(done));
}
