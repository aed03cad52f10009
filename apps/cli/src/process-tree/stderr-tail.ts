/**
 * Passes a program's standard error on, and keeps its end. The program gets a FIFO: Node's own pipes are sockets, on
 * which opening `/dev/stderr` fails, as nginx and many scripts do.
 */
import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isatty } from 'node:tty';
import { withinMs } from '@muster/base';

const KEPT_BYTES = 16_384;
/** A child of the program may hold the FIFO open. */
const REST_MS_MAX = 50;
const MKFIFO_MS_MAX = 5000;

export class StderrTail {
  private kept = Buffer.alloc(0);
  private readonly ended: Promise<unknown>;

  private constructor(
    reader: Socket,
    /** For the program. `release` closes it here. */
    readonly descriptor: number,
  ) {
    this.ended = new Promise((resolve) => reader.on('close', resolve).on('error', resolve));
    reader.on('data', (piece: Buffer) => (this.kept = Buffer.concat([this.kept, piece]).subarray(-KEPT_BYTES)));
    reader.unref().pipe(process.stderr, { end: false });
    // Nobody reads our output any more, which must not block the program.
    process.stderr.on('error', () => reader.resume());
  }

  /** Null in a terminal, which stays the program's own, and where no FIFO can be made. */
  static open(): StderrTail | null {
    if (isatty(2)) return null;
    // A container with a read-only root still has /dev/shm.
    return StderrTail.openIn(tmpdir()) ?? StderrTail.openIn('/dev/shm');
  }

  private static openIn(parent: string): StderrTail | null {
    let folder: string | undefined;
    try {
      folder = mkdtempSync(join(parent, 'muster-run-'));
      const path = join(folder, 'stderr');
      // The folder is private. The mode lets a program that changes its user open /dev/stderr.
      execFileSync('mkfifo', ['-m', '622', path], { stdio: 'ignore', timeout: MKFIFO_MS_MAX });
      const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
      const descriptor = openSync(path, constants.O_WRONLY);
      return new StderrTail(new Socket({ fd, writable: false }), descriptor);
    } catch {
      return null;
    } finally {
      if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
    }
  }

  release(): void {
    closeSync(this.descriptor);
  }

  /** Waits for what the program has written so far. A line that has lost its beginning is left out. */
  async text(): Promise<string> {
    await withinMs(this.ended, REST_MS_MAX);
    const text = this.kept.toString();
    return this.kept.length < KEPT_BYTES ? text : text.replace(/^.*/, '');
  }
}
