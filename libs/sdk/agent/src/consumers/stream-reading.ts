/**
 * Follows how an application reads a stream of records. A record is in progress from when the stream emits it until the
 * application asks for the next one. A listener for `data` would make the stream flow, so its methods are wrapped.
 */
import type { Readable } from 'node:stream';
import type { ConsumerJudge, PartitionWork } from '@muster/consumption';
import { safely } from '../hooks/guards.js';
import { describeRefusal } from '../observe/kafka-refusals.js';
import type { RecordPlace } from './port.js';
import { errorText } from './error-text.js';

export class StreamReading {
  private inHand: PartitionWork | null = null;
  private isPaused = false;
  private isPiped = false;
  private fault: string | null = null;

  /** `onClosed` gets why the stream broke, or null if it ended. */
  constructor(
    stream: Readable,
    private readonly judge: ConsumerJudge,
    private readonly onClosed: (fault: string | null) => void,
  ) {
    const [emit, read, pipe] = [stream.emit.bind(stream), stream.read.bind(stream), stream.pipe.bind(stream)];
    stream.emit = (name: string | symbol, ...args: unknown[]): boolean => {
      safely(() => this.note(name, args[0]));
      const hadListeners = emit(name, ...args);
      // A flowing stream has no back-pressure, so the unfinished work of its listeners cannot be observed.
      if (name === 'data' && stream.readableFlowing === true) this.done();
      return hadListeners;
    };
    stream.read = (size) => {
      // `read(0)` comes from the stream itself, to fill its buffer.
      if (size !== 0) this.done();
      return read(size) as unknown;
    };
    stream.pipe = (destination, options) => {
      this.isPiped = true;
      return pipe(destination, options);
    };
  }

  /** Whether the application has paused it; then it holds no record. A pipe pauses it when its destination is full. */
  restsOnPurpose(): boolean {
    if (!this.isPaused || this.isPiped) return false;
    this.done();
    return true;
  }

  private note(event: string | symbol, value: unknown): void {
    if (event === 'data') this.take(value as RecordPlace);
    else if (event === 'pause' || event === 'resume') this.isPaused = event === 'pause';
    else if (event === 'error') this.fault = faultOf(value);
    else if (event === 'close') {
      this.inHand?.released();
      this.inHand = null;
      this.onClosed(this.fault);
    }
  }

  private take({ topic, partition, offset }: RecordPlace): void {
    this.done();
    this.inHand = this.judge.partition(topic, partition);
    this.inHand.started(Number(offset), 1);
  }

  private done(): void {
    this.inHand?.finished(this.inHand.offset);
    this.inHand = null;
  }
}

/** Node aborts a stream when a `for await` over it is left. */
const faultOf = (error: unknown): string =>
  (Object(error) as Error).name === 'AbortError'
    ? 'the loop that read its stream has ended'
    : (describeRefusal(error) ?? errorText(error));
