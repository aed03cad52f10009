/** Puts `heap-probe.ts` into the processes that start from now on, and reads what it writes. */
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export class Heaps {
  constructor(private readonly folder: string) {
    mkdirSync(folder);
    const probe = new URL('heap-probe.js', import.meta.url);
    probe.searchParams.set('folder', folder);
    process.env['NODE_OPTIONS'] = `--import=${probe.href}`;
  }

  /** The resident part of a process's heaps that held nothing after the last collection. */
  emptyBytesOf(pid: number): number {
    const threads = readdirSync(this.folder).filter((name) => name.startsWith(`${pid}-`));
    return threads.reduce((sum, name) => {
      const heap = JSON.parse(readFileSync(join(this.folder, name), 'utf8')) as Record<
        'residentBytes' | 'usedBytes',
        number
      >;
      return sum + heap.residentBytes - heap.usedBytes;
    }, 0);
  }
}
