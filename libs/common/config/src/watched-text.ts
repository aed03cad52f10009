/** The text of one file that others may change at any time; see `WatchedFiles`. */
import { WatchedFiles } from './watched-files.js';

export interface WatchedTextOptions<T> {
  readonly path: string;
  /** Parses the content; throws if it is invalid. */
  readonly read: (text: string) => T;
  readonly onChange?: (value: T) => void;
  /** Called for an invalid change; the last good value stays in use. */
  readonly onFault?: (reason: string) => void;
  /** Polling interval. Milliseconds. Default 1000. */
  readonly intervalMs?: number;
}

export class WatchedText<T> {
  private readonly file: WatchedFiles<T>;

  /** Throws if the first read fails. */
  constructor({ path, read, ...options }: WatchedTextOptions<T>) {
    this.file = new WatchedFiles({ ...options, paths: [path], read: ([text = '']) => read(text) });
  }

  get value(): T {
    return this.file.value;
  }

  close(): void {
    this.file.close();
  }
}
