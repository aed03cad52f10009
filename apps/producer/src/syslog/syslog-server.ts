/** Receives syslog by UDP and TCP on one port. While the queue is full, TCP is not read and UDP is dropped. */
import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv6, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { LogThrottle, unmappedIp, withinMs } from '@muster/base';
import type { LogRecord } from '@muster/contracts';
import { listenFailure, type ServiceHost } from '@muster/service-host';
import type { OnModuleDestroy, OnModuleInit } from '@nestjs/common';
import { Counter, Gauge } from 'prom-client';
import type { ProducerConfig } from '../config.js';
import type { LogPublisher } from '../publish/log-publisher.js';
import { newRecord } from '../publish/new-record.js';
import { decodeText } from '../reader/encoding.js';
import { isBlank, readLine } from '../reader/line.js';
import { NO_MESSAGE } from '../reader/reading.js';
import { type Frame, FrameSplitter } from './frame-splitter.js';
import { kernelDrops } from './kernel-drops.js';
import { RecordQueue } from './record-queue.js';

const MESSAGE_BYTES_MAX = 65_536;
const BATCH_MAX = 1000;
/** Messages of one connection after which the event loop gets a turn. */
const TURN_MESSAGES = 200;
/** At `syslog.connectionsMax`, a connection that was silent this long gives way to a new one. Milliseconds. */
const SILENT_MS_MAX = 60_000;
const FLUSH_MS_MAX = 2000;
/** For bursts. The system may grant less (`net.core.rmem_max`). */
const UDP_BUFFER_BYTES = 4 * 1024 * 1024;
/** Frees the connections of senders that have vanished. */
const KEEP_ALIVE = { keepAlive: true, keepAliveInitialDelay: 60_000 };
/** Any web page can make a browser send this to a local port. */
const HTTP_REQUEST = /^(?:GET|HEAD|POST|PUT|OPTIONS|PRI) [/*]\S*(?: HTTP\/|$)/;
const TLS_HANDSHAKE = '\x16\x03';
const NOT_UTF8 = 'a message is not in UTF-8, and is kept with \uFFFD for its unreadable bytes: set its sender to UTF-8';

const DROPS = {
  'queue-full': 'UDP messages are dropped because the bus is slow or away; use TCP, or raise syslog.queueMax',
  'too-large': 'a message is dropped because it is larger than the bus allows',
  empty: 'a message is dropped because it is blank',
  'receive-buffer':
    'the kernel drops UDP messages because they come faster than they are read; use TCP, or raise net.core.rmem_max',
  silent: 'a silent connection is closed for a new one; raise syslog.connectionsMax',
  'connections-max': 'a connection is closed because too many are open; raise syslog.connectionsMax',
  'not-syslog': 'a connection is closed because it speaks HTTP or TLS; this port takes plain syslog',
} as const;

export class SyslogServer implements OnModuleInit, OnModuleDestroy {
  private readonly tcp = createServer(KEEP_ALIVE, (socket) => this.accept(socket));
  private readonly udp: UdpSocket;
  private readonly connections = new Map<Socket, Promise<void>>();
  /** When each connection last sent something, by the monotonic clock. */
  private readonly activeMs = new Map<Socket, number>();
  private kernelDropped = 0;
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
    this.dropped = new Counter({
      name: 'producer_syslog_dropped_total',
      help: 'Syslog messages (queue-full, too-large, empty, receive-buffer) and connections (connections-max, silent, not-syslog) that were dropped.',
      labelNames: ['reason'],
      registers: [host.metrics],
      collect: async () => this.noteKernelDrops(await kernelDrops(type, config.syslog.port)),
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

  private accept(socket: Socket): void {
    if (this.activeMs.size >= this.config.syslog.connectionsMax && !this.closeSilent()) {
      this.drop('connections-max', socket.remoteAddress);
      socket.destroy();
      return;
    }
    this.activeMs.set(socket, performance.now());
    this.connections.set(socket, this.read(socket));
  }

  /** Silent connections are closed only at the limit, because a sender loses its first message on a closed one. */
  private closeSilent(): boolean {
    for (const [socket, activeMs] of this.activeMs) {
      // A socket with unread data is not silent: no socket is read while the queue is full.
      if (performance.now() - activeMs < SILENT_MS_MAX || socket.readableLength > 0) continue;
      this.drop('silent', socket.remoteAddress);
      this.activeMs.delete(socket);
      socket.destroy();
      return true;
    }
    return false;
  }

  private async read(socket: Socket): Promise<void> {
    const { remoteAddress = '' } = socket;
    let count = 0;
    for await (const frame of this.framesOf(socket)) {
      // An empty frame is not a message. It comes from two terminators in a row, such as a line feed and a NUL.
      const record = frame.bytes.length === 0 ? null : this.recordOf(frame, remoteAddress);
      if (record !== null) await this.queue.put(record);
      if (++count % TURN_MESSAGES === 0) await nextTurn();
    }
    this.connections.delete(socket);
    this.activeMs.delete(socket);
  }

  private async *framesOf(socket: Socket): AsyncGenerator<Frame> {
    const splitter = new FrameSplitter(MESSAGE_BYTES_MAX);
    let isFirst = true;
    try {
      for await (const chunk of socket as AsyncIterable<Buffer>) {
        if (isFirst && isOtherProtocol(chunk.toString('latin1'))) return this.drop('not-syslog', socket.remoteAddress);
        isFirst = false;
        this.activeMs.set(socket, performance.now());
        yield* splitter.push(chunk);
      }
    } catch (error) {
      this.host.logger.debug({ error: String(error) }, 'syslog: a connection broke off');
    }
    yield splitter.rest();
  }

  /** Null for a blank message. A header without text is kept. */
  private recordOf({ bytes, isCut }: Frame, address: string): LogRecord | null {
    const nowUnixMs = Date.now();
    const { text, isDamaged } = decodeText(bytes, 'utf-8', isCut);
    if (isDamaged) this.warn(NOT_UTF8, { from: unmappedIp(address) });
    if (text.trim() === '') {
      this.drop('empty', address);
      return null;
    }
    const read = readLine(text, { nowUnixMs, isLocal: false, isLive: true });
    const reading = isBlank(read) ? { ...read, message: NO_MESSAGE } : read;
    const source = reading.attributes['host'] ?? unmappedIp(address);
    return newRecord(reading, { nowUnixMs, producerId: this.host.nodeId, source, service: 'syslog', isCut });
  }

  private noteKernelDrops(total: number): void {
    if (total <= this.kernelDropped) return;
    this.dropped.inc({ reason: 'receive-buffer' }, total - this.kernelDropped);
    this.kernelDropped = total;
    this.warn(DROPS['receive-buffer'], {});
  }

  private drop(reason: keyof typeof DROPS, from?: string): void {
    this.dropped.inc({ reason });
    this.warn(DROPS[reason], { from: unmappedIp(from) });
  }

  private warn(message: string, facts: object): void {
    const admitted = this.throttle.admit(message, performance.now());
    if (admitted !== null) this.host.logger.warn({ ...facts, ...admitted }, `syslog: ${message}`);
  }
}

const isOtherProtocol = (head: string): boolean => head.startsWith(TLS_HANDSHAKE) || HTTP_REQUEST.test(head);
