/** A bare pipe on `node:http2`, without discovery, limits or retries: `node pipe-main.js PORT BACKEND…`. */
import { type ClientHttp2Session, connect, constants, createServer, type IncomingHttpHeaders } from 'node:http2';

const [port, ...hosts] = process.argv.slice(2);
const sessions = hosts.map((host) => connect(`http://${host}`));
let turn = 0;

createServer()
  .on('stream', (stream, headers) => {
    const call = (sessions[(turn += 1) % sessions.length] as ClientHttp2Session).request(headers);
    let trailers: IncomingHttpHeaders = {};
    stream.on('error', () => call.destroy()).pipe(call.on('error', () => stream.destroy()));
    call.on('trailers', (received: IncomingHttpHeaders) => (trailers = received));
    call.on('response', (head, flags) => {
      const endStream = (flags & constants.NGHTTP2_FLAG_END_STREAM) !== 0;
      stream.respond(head, { endStream, waitForTrailers: !endStream });
      if (!endStream) call.pipe(stream.on('wantTrailers', () => stream.sendTrailers(trailers)));
    });
  })
  .listen(Number(port), '127.0.0.1');
