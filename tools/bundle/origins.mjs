/** Writes the table in which `runtime/stack-traces.cjs` looks up the origin of a line of a chunk. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { decode, encode } from '@jridgewell/sourcemap-codec';

/**
 * The first line of `CHUNK.origins` lists the sources. Each further line has the mappings of one line of the chunk,
 * encoded without regard to the lines before it, so that it can be decoded alone.
 */
export function writeOrigins(folder, chunks) {
  for (const { fileName, map } of chunks.filter((chunk) => chunk.map)) {
    const lines = decode(map.mappings).map((segments) => encode([segments.map((segment) => segment.slice(0, 4))]));
    writeFileSync(join(folder, `${fileName}.origins`), [JSON.stringify(map.sources), ...lines].join('\n'));
  }
}
