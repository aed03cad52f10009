/** Passes everything from which problems are found to the core's `step`, and records it. */
import { randomUUID } from 'node:crypto';
import { deflateRawSync, gzipSync, inflateRawSync } from 'node:zlib';
import { redactStored } from '@muster/base';
import { type Codec, PerformanceHistory, TimeSeries } from '@muster/charts';
import type { RecordingPage } from '@muster/contracts';
import { type Input, type ProblemEdit, Recorder, RECORDING_FORMAT, step, StepState } from '@muster/problems';
import { toRecordedTick } from '@muster/upgrade';

export interface PageQuery {
  readonly fromMs: number;
  readonly untilMs: number;
  /** `next` of the page before. */
  readonly after: number | undefined;
}

const PAGE_BYTES = 1_000_000;
const DEFLATE: Codec = {
  // A copy, because the result keeps all of zlib's 16 kB buffer alive.
  compress: (text) => new Uint8Array(deflateRawSync(text)),
  decompress: (bytes) => inflateRawSync(bytes).toString(),
};

const createRecorder = (): Recorder => new Recorder(gzipSync, redactStored, undefined, toRecordedTick);

export class ProblemInputs {
  readonly state = new StepState(redactStored);
  readonly history = new PerformanceHistory(new TimeSeries(DEFLATE));
  private recorder = createRecorder();
  private recorderId = randomUUID();

  take(input: Input): readonly ProblemEdit[] {
    const edits = step(this.state, input);
    this.recorder.take(input, edits);
    return edits;
  }

  eraseRecording(): void {
    this.history.eraseTexts();
    [this.recorder, this.recorderId] = [createRecorder(), randomUUID()];
  }

  page({ fromMs, untilMs, after }: PageQuery): Omit<RecordingPage, 'settings'> {
    const { recorder, recorderId } = this;
    const all = after === undefined ? recorder.between({ fromMs, untilMs }) : recorder.after({ id: after, untilMs });
    let byteCount = 0;
    const chunks = all.filter(({ bytes }, at) => (byteCount += bytes.length) <= PAGE_BYTES || at === 0);
    return {
      format: RECORDING_FORMAT,
      recorderId,
      chunks: chunks.map(({ bytes }) => Buffer.from(bytes).toString('base64')),
      next: chunks.length < all.length ? (chunks.at(-1)?.id ?? null) : null,
    };
  }
}
