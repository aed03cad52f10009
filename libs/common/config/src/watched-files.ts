/**
 * A value parsed from files that may change at any time, such as a certificate and its key. It is reloaded within about
 * a second. If the files are unreadable or invalid, the last good value stays in use.
 */
import { type BigIntStats, readFileSync, statSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { savedText } from '@muster/base';

export interface WatchedFilesOptions<T> {
  readonly paths: readonly string[];
  /** Parses the contents, given in the order of `paths`; throws if they are invalid. */
  readonly read: (texts: readonly string[]) => T;
  readonly onChange?: ((value: T) => void) | undefined;
  /** Called once for each invalid change; the last good value stays in use. */
  readonly onFault?: ((reason: string) => void) | undefined;
  /** Polling interval. Milliseconds. Default 1000. */
  readonly intervalMs?: number | undefined;
}

/** Polls, because file events are lost when a file is replaced through symlinks, as in Kubernetes. */
const POLL_MS = 1000;

export class WatchedFiles<T> {
  private current: T;
  /** The files' last stamps, taken before reading them: `fs.watchFile` would miss a change right after. */
  private seen: string;
  /** The last poll found an invalid change: a writer may not have finished all files yet. */
  private isInDoubt = false;
  private isPolling = false;
  private readonly timer: NodeJS.Timeout;

  /** Throws if the first read fails. */
  constructor(private readonly options: WatchedFilesOptions<T>) {
    const { paths, read, intervalMs = POLL_MS } = options;
    this.seen = paths.map((path) => stampOf(statSync(path, { bigint: true }))).join('\n');
    this.current = read(paths.map((path) => savedText(readFileSync(path))));
    this.timer = setInterval(() => void this.poll(), intervalMs).unref();
  }

  get value(): T {
    return this.current;
  }

  close(): void {
    clearInterval(this.timer);
  }

  private async poll(): Promise<void> {
    if (this.isPolling) return;
    this.isPolling = true;
    const stamps = await Promise.all(
      this.options.paths.map((path) => stat(path, { bigint: true }).then(stampOf, () => 'gone')),
    );
    const stamp = stamps.join('\n');
    const isNew = stamp !== this.seen;
    this.seen = stamp;
    if (isNew || this.isInDoubt) await this.readAgain(isNew);
    this.isPolling = false;
  }

  private async readAgain(isNew: boolean): Promise<void> {
    const { paths, read, onChange, onFault } = this.options;
    try {
      this.current = read(await Promise.all(paths.map(async (path) => savedText(await readFile(path)))));
      this.isInDoubt = false;
    } catch (error) {
      this.isInDoubt = isNew;
      if (!isNew) onFault?.(error instanceof Error ? error.message : String(error));
      return;
    }
    onChange?.(this.current);
  }
}

const stampOf = ({ dev, ino, size, mtimeNs, ctimeNs }: BigIntStats): string =>
  [dev, ino, size, mtimeNs, ctimeNs].join(' ');
