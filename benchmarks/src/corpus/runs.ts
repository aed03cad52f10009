/** A folder of runs: for each pair a recording, and in `runs.jsonl` what really happened and the score. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, gunzipSync, gzipSync } from 'node:zlib';
import { redactStored } from '@muster/base';
import { described, type Header, type Line, Replay } from '@muster/problems';
import { type RecordedLine, upgradeLine } from '@muster/upgrade';
import type { PeerAlert } from './play/latency-peer.js';
import type { Message } from './score/messages.js';
import type { Observed, Score } from './score/score.js';

export interface Run extends Observed {
  readonly score: Score;
  /** The machine's highest load average, from the warm-up on. */
  readonly load: number;
  readonly peer?: readonly PeerAlert[];
}

/** `current` is made anew when the agent reports more. Those of released agents and `regressions` stay. */
export const RECORDINGS = join(import.meta.dirname, '..', '..', 'testdata', 'corpus');

const objectsIn = (bytes: Buffer): unknown[] =>
  bytes
    .toString()
    .split('\n')
    .filter(Boolean)
    .map((line): unknown => JSON.parse(line));

/** `muster replay` reads gzip. Brotli is too slow for a live run, and makes the committed ones much smaller. */
const CODECS = {
  gz: { compress: gzipSync, decompress: gunzipSync },
  br: { compress: brotliCompressSync, decompress: brotliDecompressSync },
};

export class Runs<Entry = Run> {
  private readonly index: string;

  constructor(
    readonly folder: string,
    private readonly codec: keyof typeof CODECS = 'br',
  ) {
    this.index = join(folder, 'runs.jsonl');
  }

  /** By the name of the pair. */
  read(): Map<string, Entry> {
    return new Map(existsSync(this.index) ? (objectsIn(readFileSync(this.index)) as [string, Entry][]) : []);
  }

  /** `recording` is not compressed. Without one, the saved one stays. */
  save(name: string, run: Entry, recording?: Uint8Array): void {
    mkdirSync(dirname(this.fileOf(name)), { recursive: true });
    if (recording) writeFileSync(this.fileOf(name), CODECS[this.codec].compress(recording));
    this.write([...this.read().set(name, run)]);
  }

  remove(names: readonly string[]): void {
    if (existsSync(this.index)) this.write([...this.read()].filter(([name]) => !names.includes(name)));
  }

  recordingOf(name: string): Buffer {
    return CODECS[this.codec].decompress(readFileSync(this.fileOf(name)));
  }

  linesOf(name: string): Line[] {
    return (objectsIn(this.recordingOf(name)) as RecordedLine[]).map(upgradeLine);
  }

  /** Of each heartbeat, as the line that an agent writes to a direct lane. */
  heartbeatBytes(name: string): number[] {
    return this.linesOf(name).flatMap((line) =>
      line.kind === 'beat' ? Buffer.byteLength(`${JSON.stringify({ v: 1, kind: 'beat', beat: line.beat })}\n`) : [],
    );
  }

  /** The messages that today's rules give. */
  replay(name: string, rewrite = (line: Line): Line => line): Message[] {
    const [header, ...lines] = this.linesOf(name) as [Header, ...Line[]];
    const replay = new Replay(header, redactStored);
    for (const line of lines) replay.take(rewrite(line));
    const result = replay.result();
    if (result === null) throw new Error(`${this.fileOf(name)} holds no evaluation of problems`);
    return result.messages.map((message) => described(message, (unixMs) => new Date(unixMs).toISOString()));
  }

  private write(entries: readonly [string, Entry][]): void {
    const lines = entries.map((entry) => `${JSON.stringify(entry)}\n`);
    writeFileSync(`${this.index}.new`, lines.toSorted().join(''));
    renameSync(`${this.index}.new`, this.index);
  }

  private fileOf(name: string): string {
    return join(this.folder, `${name}.jsonl.${this.codec}`);
  }
}
