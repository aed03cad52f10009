/** Receives syslog by UDP and TCP on one port. While the queue is full, TCP is not read and UDP is dropped. */
import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv6, type Socket } from 'node:net';
import { LogThrottle, withinMs } from '@muster/base';
import type { LogRecord } from '@muster/contracts';
import { listenFailure, type ServiceHost } from '@muster/observability';
import type { OnModuleDestroy, OnModuleInit } from '@nestjs/common';
import { Counter, Gauge } from 'prom-client';
import type { ProducerConfig } from '../config.js';
import type { LogPublisher } from '../publish/log-publisher.js';
import { newRecord } from '../publish/new-record.js';
import { decodeText } from '../reader/encoding.js';
import { isBlank, readLine } from '../reader/line.js';
import { type Frame, FrameSplitter } from './frame-splitter.js';
import { RecordQueue } from './record-queue.js';

const MESSAGE_BYTES_MAX = 65_536;
const BATCH_MAX = 1000;
const FLUSH_MS_MAX = 2000;
/** For bursts. The system may grant less (`net.core.rmem_max`). */
const UDP_BUFFER_BYTES = 4 * 1024 * 1024;
/** Frees the connections of senders that have vanished. */
const KEEP_ALIVE = { keepAlive: true, keepAliveInitialDelay: 60_000 };
/** Any web page can make a browser send this to a local port. */
const HTTP_REQUEST = /^(?:GET|HEAD|POST|PUT|OPTIONS|PRI) [/*]\S*(?: HTTP\/|$)/;
const TLS_HANDSHAKE = '\x16\x03';

const DROPS = {
  'queue-full': 'UDP messages are dropped because the bus is slow or away; use TCP, or raise syslog.queueMax',
  'too-large': 'a message is dropped because it is larger than the bus allows',
  'connections-max': 'a connection is closed because too many are open; raise syslog.connectionsMax',
  'not-syslog': 'a connection is closed because it speaks HTTP or TLS; this port takes plain syslog',
} as const;

export class SyslogServer implements OnModuleInit, OnModuleDestroy {
  private readonly tcp = createServer(KEEP_ALIVE, (socket) => this.connections.set(socket, this.read(socket)));
  private readonly udp: UdpSocket;
  private readonly connections = new Map<Socket, Promise<void>>();
  private readonly queue: RecordQueue;
  private readonly dropped: Counter<'reason'>;
  private readonly throttle = new LogThrottle();

  constructor(
    private readonly config: Pick<ProducerConfig, 'syslog' | 'producer'>,
    private readonly host: Pick<ServiceHost, 'nodeId' | 'logger' | 'metrics'>,
    publisher: Pick<LogPublisher, 'publish'>,
  ) {
    this.queue = new RecordQueue({
      publish: (records) => publisher.publish(records, 'syslog'),
      recordsMax: config.syslog.queueMax,
      batchMax: Math.min(BATCH_MAX, config.producer.inFlightMax),
      onTooLarge: () => this.drop('too-large'),
    });
    const type = isIPv6(config.syslog.host) ? 'udp6' : 'udp4';
    this.udp = createSocket({ type, recvBufferSize: UDP_BUFFER_BYTES }, (bytes, { address }) => {
      const record = this.recordOf(
        { bytes: bytes.at(-1) === 0 ? bytes.subarray(0, -1) : bytes, isCut: false },
        address,
      );
      if (record !== null && !this.queue.offer(record)) this.drop('queue-full', address);
    });
    this.tcp.maxConnections = config.syslog.connectionsMax;
    this.tcp.on('drop', (from) => this.drop('connections-max', from?.remoteAddress));
    this.dropped = new Counter({
      name: 'producer_syslog_dropped_total',
      help: 'Syslog messages (queue-full, too-large) and connections (connections-max, not-syslog) that were dropped.',
      labelNames: ['reason'],
      registers: [host.metrics],
    });
    for (const reason of Object.keys(DROPS)) this.dropped.inc({ reason }, 0);
    const queued: Gauge = new Gauge({
      name: 'producer_syslog_queued',
      help: 'Syslog messages that wait for the bus.',
      registers: [host.metrics],
      collect: () => queued.set(this.queue.length),
    });
  }

  async onModuleInit(): Promise<void> {
    const { host, port } = this.config.syslog;
    try {
      await once(this.tcp.listen(port, host), 'listening');
      const bound = once(this.udp, 'listening');
      this.udp.bind(port, host);
      await bound;
    } catch (error) {
      await this.onModuleDestroy();
      throw listenFailure(error, { host, port }, { host: 'MUSTER_SYSLOG_HOST', port: 'MUSTER_SYSLOG_PORT' });
    }
    const warn = (error: Error): void => this.warn(error.message, {});
    this.tcp.on('error', warn);
    this.udp.on('error', warn);
    this.host.logger.info({ host, port }, 'syslog is received by UDP and TCP');
  }

  /** Half-closes the connections, so that what is already under way is still read. */
  async onModuleDestroy(): Promise<void> {
    this.tcp.close();
    this.udp.close();
    for (const socket of this.connections.keys()) socket.end();
    await withinMs(Promise.all(this.connections.values()), FLUSH_MS_MAX / 2);
    for (const socket of this.connections.keys()) socket.destroy();
    await withinMs(this.queue.drained(), FLUSH_MS_MAX);
    this.queue.abandon();
    if (this.queue.length > 0)
      this.warn('messages are lost because the bus did not take them before the shutdown', {
        count: this.queue.length,
      });
  }

  private async read(socket: Socket): Promise<void> {
    const { remoteAddress = '' } = socket;
    for await (const frame of this.framesOf(socket)) {
      const record = this.recordOf(frame, remoteAddress);
      if (record !== null) await this.queue.put(record);
    }
    this.connections.delete(socket);
  }

  private async *framesOf(socket: Socket): AsyncGenerator<Frame> {
    const splitter = new FrameSplitter(MESSAGE_BYTES_MAX);
    let isFirst = true;
    try {
      for await (const chunk of socket as AsyncIterable<Buffer>) {
        if (isFirst && isOtherProtocol(chunk.toString('latin1'))) return this.drop('not-syslog', socket.remoteAddress);
        isFirst = false;
        yield* splitter.push(chunk);
      }
    } catch (error) {
      this.host.logger.debug({ error: String(error) }, 'syslog: a connection broke off');
    }
    yield splitter.rest();
  }

  /** Null for an empty message. */
  private recordOf({ bytes, isCut }: Frame, address: string): LogRecord | null {
    const nowUnixMs = Date.now();
    // The sender's time zone is unknown, and the time of arrival is closer than a guess.
    const reading = readLine(decodeText(bytes, null, isCut).text, { nowUnixMs, isLocal: false });
    if (isBlank(reading)) return null;
    const source = reading.attributes['host'] ?? address;
    return newRecord(reading, { nowUnixMs, producerId: this.host.nodeId, source, service: 'syslog', isCut });
  }

  private drop(reason: keyof typeof DROPS, from?: string): void {
    this.dropped.inc({ reason });
    this.warn(DROPS[reason], { from });
  }

  private warn(message: string, facts: object): void {
    const admitted = this.throttle.admit(message, performance.now());
    if (admitted !== null) this.host.logger.warn({ ...facts, ...admitted }, `syslog: ${message}`);
  }
}

const isOtherProtocol = (head: string): boolean => head.startsWith(TLS_HANDSHAKE) || HTTP_REQUEST.test(head);
