/** Minimal proxies without discovery, retries or metrics: `node node-proxies.js KIND PORT BACKEND…`. */
import { Agent, createServer, request as sendRequest } from 'node:http';
import { connect, createServer as createTcpServer, type Server } from 'node:net';
import { createProxyServer } from 'http-proxy-3';
import { type Dispatcher, Pool } from 'undici';

const PROXIES = { library, pipe, undici, batched, bytes };
export type NodeProxy = keyof typeof PROXIES;

const ADDED_TO_REQUEST = ['x-forwarded-proto', 'http', 'x-forwarded-prefix', '/api', 'Via', '1.1 muster-gateway'];
const ADDED_TO_RESPONSE = { Via: '1.1 muster-gateway', 'X-Muster-Node': 'backend-1' };

function library(backends: readonly URL[]): Server {
  const agent = new Agent({ keepAlive: true });
  const next = inTurn(backends.map((target) => createProxyServer({ target, agent, xfwd: true })));
  return createServer((request, response) => next().web(request, response, {}, () => response.destroy()));
}

/** Node's own server and client, with both bodies piped. */
function pipe(backends: readonly URL[]): Server {
  const [agent, next] = [new Agent({ keepAlive: true }), inTurn(backends)];
  return createServer((request, response) => {
    const { url: path, method, headers } = request;
    const forwarded = sendRequest(next(), { path, method, headers, agent }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    request.pipe(forwarded.on('error', () => response.destroy()));
  });
}

/** The gateway's HTTP server and client with nothing between them. Forwards no request bodies. */
function undici(backends: readonly URL[]): Server {
  const next = inTurn(backends.map((backend) => new Pool(backend)));
  return createServer(({ url: path = '/', method = 'GET', rawHeaders }, response) => {
    next().dispatch(
      { path, method, headers: rawHeaders },
      {
        onRequestStart: () => {},
        onResponseStart: (_, statusCode, headers) => void response.writeHead(statusCode, headers),
        onResponseData: (_, chunk) => void response.write(chunk),
        onResponseEnd: () => void response.end(),
        onResponseError: () => void response.destroy(),
      },
    );
  });
}

/**
 * The same, with the headers that the gateway has to add, and writing short responses like it: each in one piece, at the
 * end of the event loop's turn.
 */
function batched(backends: readonly URL[]): Server {
  const next = inTurn(backends.map((backend) => new Pool(backend)));
  return createServer(({ url: path = '/', method = 'GET', rawHeaders, headers: { host = '' }, socket }, response) => {
    const forwarded = ['x-forwarded-for', socket.remoteAddress ?? '', 'x-forwarded-host', host];
    let body = '';
    const handler: Dispatcher.DispatchHandler = {
      onRequestStart: () => {},
      onResponseStart: (_, statusCode, headers) =>
        void response.writeHead(statusCode, Object.assign(headers, ADDED_TO_RESPONSE)),
      onResponseData: (_, chunk) => void (body += chunk.toString('latin1')),
      onResponseEnd: () => void setImmediate(() => response.end(body, 'latin1')),
      onResponseError: () => void response.destroy(),
    };
    next().dispatch({ path, method, headers: [...rawHeaders, ...forwarded, ...ADDED_TO_REQUEST] }, handler);
  });
}

/** Reads no HTTP: the cost of the system calls and of Node's sockets. */
function bytes(backends: readonly URL[]): Server {
  const next = inTurn(backends);
  return createTcpServer({ noDelay: true }, (client) => {
    const { hostname: host, port } = next();
    const backend = connect({ host, port: Number(port), noDelay: true });
    client.on('error', () => backend.destroy()).pipe(backend);
    backend.on('error', () => client.destroy()).pipe(client);
  });
}

function inTurn<T>(all: readonly T[]): () => T {
  let turn = 0;
  return () => all[(turn += 1) % all.length] as T;
}

const [kind, listenPort, ...hosts] = process.argv.slice(2);
PROXIES[kind as NodeProxy](hosts.map((host) => new URL(`http://${host}`))).listen(Number(listenPort), '127.0.0.1');
