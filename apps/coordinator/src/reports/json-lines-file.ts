/** A file that may be lost: gzip, with a header and then a line of JSON for each value. gzip's checksum shows damage. */
import { createReadStream, createWriteStream } from 'node:fs';
import { rename } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import type { z } from 'zod';

export class JsonLinesFile<T> {
  private readonly header: string;

  constructor(
    header: { readonly kind: string; readonly format: number },
    private readonly schema: z.ZodType<T>,
    private readonly encode: (value: T) => string = JSON.stringify,
  ) {
    this.header = JSON.stringify(header);
  }

  /** Empty without a file. Throws if it is damaged, or of a later format. */
  async read(path: string): Promise<T[]> {
    const content = await pipeline(createReadStream(path), createGunzip(), text).catch((error: NodeJS.ErrnoException) =>
      error.code === 'ENOENT' ? this.header : Promise.reject(error),
    );
    const [header, ...lines] = content.split('\n');
    if (header !== this.header) throw new Error('its format is not known');
    return lines.map((line) => this.schema.parse(JSON.parse(line)));
  }

  async write(path: string, all: Iterable<T>): Promise<void> {
    await pipeline(
      this.chunks(all),
      createGzip({ level: 1 }),
      createWriteStream(`${path}.new`, { mode: 0o600, flush: true }),
    );
    await rename(`${path}.new`, path);
  }

  /** Some lines at a time, so that a large fleet does not block the event loop. */
  private *chunks(all: Iterable<T>): Generator<string> {
    let chunk = this.header;
    for (const one of all) {
      chunk += `\n${this.encode(one)}`;
      if (chunk.length < 65_536) continue;
      yield chunk;
      chunk = '';
    }
    yield chunk;
  }
}
