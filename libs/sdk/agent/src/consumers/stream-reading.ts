/**
 * Follows how an application reads a stream of records. A record is in progress from when the stream emits it until the
 * application asks for the next record. The stream's methods are wrapped, because a listener for `data` would make the
 * stream flow.
 */
import type { Readable } from 'node:stream';
import type { ConsumerJudge, KafkaRefusal, PartitionWork } from '@muster/consumption';
import { safely } from '../hooks/guards.js';
import { identifyRefusal } from '../observe/kafka-refusals.js';
import type { RecordPlace } from './port.js';
import { errorText } from './error-text.js';

export class StreamReading {
  private inHand: PartitionWork | null = null;
  private isPaused = false;
  private isPiped = false;
  private fault: StreamFault | null = null;

  /** `onClosed` is called with the reason why the stream broke, or with null if the stream ended normally. */
  constructor(
    stream: Readable,
    private readonly judge: ConsumerJudge,
    private readonly onClosed: (fault: StreamFault | null) => void,
  ) {
    const [emit, read, pipe] = [stream.emit.bind(stream), stream.read.bind(stream), stream.pipe.bind(stream)];
    stream.emit = (name: string | symbol, ...args: unknown[]): boolean => {
      safely(() => this.note(name, args[0]));
      const hadListeners = emit(name, ...args);
      // A record of a flowing stream is done at once, because without back-pressure its end cannot be observed.
      if (name === 'data' && stream.readableFlowing === true) this.finishRecord();
      return hadListeners;
    };
    stream.read = (size) => {
      // `read(0)` does not finish a record, because the stream calls it itself to fill its buffer.
      if (size !== 0) this.finishRecord();
      return read(size) as unknown;
    };
    stream.pipe = (destination, options) => {
      this.isPiped = true;
      return pipe(destination, options);
    };
  }

  /**
   * True if the application has paused the stream, in which case the record in hand is done. The pause of a piped
   * stream does not count, because a pipe pauses the stream whenever its destination is full.
   */
  restsOnPurpose(): boolean {
    if (!this.isPaused || this.isPiped) return false;
    this.finishRecord();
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
    this.finishRecord();
    this.inHand = this.judge.partition(topic, partition);
    this.inHand.started(Number(offset), 1);
  }

  private finishRecord(): void {
    this.inHand?.finished(this.inHand.offset);
    this.inHand = null;
  }
}

/** Says why a stream broke. An `AbortError` means that a `for await` loop over the stream was left. */
const faultOf = (error: unknown): StreamFault =>
  (Object(error) as Error).name === 'AbortError'
    ? { error: 'the loop that read its stream has ended' }
    : { error: errorText(error), refusal: identifyRefusal(error) };

interface StreamFault {
  readonly error: string;
  readonly refusal?: KafkaRefusal | undefined;
}
