/**
 * Finds a free loopback TCP port below the ephemeral range, so that the system never assigns it to another socket. On
 * Linux, no two running processes get the same port.
 */
import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

/** Ephemeral ports begin at 32768 on Linux and at 49152 elsewhere (RFC 6335, section 6). */
const FIRST = 20_000;
const BEYOND = 32_768;
const ATTEMPTS_MAX = 100;
/** This process never returns a port twice. */
const given = new Set<number>();

/** `draw` picks the next candidate. */
export async function freePort(draw = () => randomInt(FIRST, BEYOND)): Promise<number> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const port = draw();
    if ((await claim(port)) && (await isFree(port))) return port;
  }
  throw new Error(`none of ${ATTEMPTS_MAX} ports between ${FIRST} and ${BEYOND - 1} was free on 127.0.0.1`);
}

/** Reserves a port; false if it is taken. Must precede `isFree`, whose brief listen could block the port's owner. */
function claim(port: number): Promise<boolean> {
  if (given.has(port)) return Promise.resolve(false);
  given.add(port);
  if (process.platform !== 'linux') return Promise.resolve(true);
  // An abstract socket is a lock that the kernel releases when the process exits.
  return new Promise((resolve) => {
    const name = createServer().unref();
    name.once('error', () => resolve(false));
    name.listen(`\0muster-port-${port}`, () => resolve(true));
  });
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
