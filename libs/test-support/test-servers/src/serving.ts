/**
 * Whether something that speaks the right protocol answers at a URL: a Kafka broker its API versions, PostgreSQL a
 * query, Redis a PING.
 *
 * A listening port is not enough: a broker listens seconds before it serves, and a port forwarder listens without a
 * server behind it.
 */
import { hash } from 'node:crypto';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { messageOf } from '@muster/base';
import pg from 'pg';
import { within } from './deadline.js';
import type { ServerKind } from './found-server.js';

const API_VERSIONS_KEY = 18;
const CORRELATION_ID = 7;
const REDIS_VERSION = /redis_version:(\S+)\r\n/;

/** Null when it serves, else why not. */
export async function whyNotServing(kind: ServerKind, url: string, withinMs: number): Promise<string | null> {
  try {
    await within(ASK[kind](url, withinMs), withinMs + 500, `no answer within ${withinMs} ms`);
    return null;
  } catch (error) {
    return messageOf(error);
  }
}

/** The version that a server reports. Kafka reports none, so a digest of the API versions that it speaks stands in. */
export function versionOf(kind: ServerKind, url: string, withinMs: number): Promise<string> {
  return within(ASK[kind](url, withinMs), withinMs + 500, `no answer within ${withinMs} ms`);
}

const ASK: Readonly<Record<ServerKind, (url: string, withinMs: number) => Promise<string>>> = {
  // One broker that answers is enough: clients learn of the others from it.
  kafka: (brokers, withinMs) => Promise.any(brokers.split(',').map((broker) => askKafka(broker.trim(), withinMs))),
  postgres: askPostgres,
  redis: askRedis,
};

async function askKafka(broker: string, withinMs: number): Promise<string> {
  const { hostname, port } = new URL(`kafka://${broker}`);
  const versions = await converse(
    { hostname, port: Number(port === '' ? 9092 : port), isTls: false, withinMs },
    apiVersionsRequest(),
    (answer) => {
      if (answer.length < 8) return 'incomplete';
      if (answer.readInt32BE(4) !== CORRELATION_ID) throw new Error(`${broker} does not speak the Kafka protocol`);
      return answer.length < 4 + answer.readInt32BE(0) ? 'incomplete' : 'complete';
    },
  );
  return hash('sha256', versions).slice(0, 12);
}

function apiVersionsRequest(): Buffer {
  const request = Buffer.alloc(14);
  request.writeInt32BE(request.length - 4, 0);
  request.writeInt16BE(API_VERSIONS_KEY, 4);
  request.writeInt16BE(0, 6);
  request.writeInt32BE(CORRELATION_ID, 8);
  request.writeInt16BE(-1, 12);
  return request;
}

async function askPostgres(url: string, withinMs: number): Promise<string> {
  const client = new pg.Client({ connectionString: url, connectionTimeoutMillis: withinMs, query_timeout: withinMs });
  // The server may go away while the client closes; the caller has its result by then.
  client.on('error', () => {});
  try {
    await client.connect();
    const { rows } = await client.query<{ server_version: string }>('show server_version');
    return rows[0]?.server_version ?? '';
  } finally {
    await client.end().catch(() => {});
  }
}

async function askRedis(url: string, withinMs: number): Promise<string> {
  const { protocol, hostname, port, username, password } = new URL(url);
  const login =
    password === ''
      ? []
      : [['AUTH', ...(username === '' ? [] : [decodeURIComponent(username)]), decodeURIComponent(password)]];
  const questions = [...login, ['PING'], ['INFO', 'server']];
  const request = questions
    .map((args) => `*${args.length}\r\n${args.map((arg) => `$${Buffer.byteLength(arg)}\r\n${arg}\r\n`).join('')}`)
    .join('');
  const info = await converse(
    { hostname, port: Number(port === '' ? 6379 : port), isTls: protocol === 'rediss:', withinMs },
    Buffer.from(request),
    (answer) => {
      const lines = answer.toString('utf8').split('\r\n');
      const complaint = lines.slice(0, login.length + 1).find((line) => line !== '' && !line.startsWith('+'));
      if (complaint !== undefined) throw new Error(`${hostname}:${port} answers: ${complaint.slice(0, 80)}`);
      // A server may refuse INFO, and still serves.
      const isRefused = lines[login.length + 1]?.startsWith('-') === true;
      return isRefused || REDIS_VERSION.test(answer.toString('utf8')) ? 'complete' : 'incomplete';
    },
  );
  return REDIS_VERSION.exec(info.toString('utf8'))?.[1] ?? 'unknown';
}

interface Endpoint {
  readonly hostname: string;
  readonly port: number;
  readonly isTls: boolean;
  readonly withinMs: number;
}

/** Sends one request and resolves with the answer when `judge` finds it complete; rejects with what it throws. */
function converse(
  { hostname, port, isTls, withinMs }: Endpoint,
  request: Buffer,
  judge: (answer: Buffer) => 'complete' | 'incomplete',
): Promise<Buffer> {
  const host = hostname.replace(/^\[|\]$/g, '');
  return new Promise((resolve, reject) => {
    const socket = isTls ? connectTls({ host, port, servername: host }) : connect({ host, port });
    const fail = (error: unknown) => {
      socket.destroy();
      reject(error instanceof Error ? error : new Error(messageOf(error)));
    };
    socket.setTimeout(withinMs, () => fail(new Error(`${hostname}:${port} gave no answer within ${withinMs} ms`)));
    socket.once('error', fail);
    socket.once('close', () =>
      fail(new Error(`${hostname}:${port} closed the connection: another protocol, or one that wants TLS`)),
    );
    socket.once(isTls ? 'secureConnect' : 'connect', () => socket.write(request));
    let answer = Buffer.alloc(0);
    socket.on('data', (chunk: Buffer) => {
      answer = Buffer.concat([answer, chunk]);
      try {
        if (judge(answer) === 'incomplete') return;
        resolve(answer);
        socket.destroy();
      } catch (error) {
        fail(error);
      }
    });
  });
}
