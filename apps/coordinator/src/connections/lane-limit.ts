/** Keeps direct lanes from using up the open files, without which a coordinator can neither probe nor answer. */
import { readFileSync } from 'node:fs';
import type { Logger } from '@muster/contracts';

/** Open files kept for probes, requests, streams, Raft and the bus; at most half of the limit. */
const RESERVED_FILES = 2000;

export function laneLimit(
  wanted: number,
  logger: Pick<Logger, 'warn'>,
  filesMax = openFilesMax(),
): { readonly lanesMax: number; readonly whenFull?: string } {
  const lanesMax = Math.max(filesMax - RESERVED_FILES, Math.floor(filesMax / 2));
  if (lanesMax >= wanted) return { lanesMax: wanted };
  const whenFull = `raise the coordinator's limit of open files (ulimit -Hn) from ${filesMax} to ${wanted + RESERVED_FILES}`;
  logger.warn({ filesMax, lanesMax }, `only ${lanesMax} members can have a direct lane: for ${wanted}, ${whenFull}`);
  return { lanesMax, whenFull };
}

/** Node raises its soft limit to the hard one when it starts. Infinite where the system does not tell. */
function openFilesMax(): number {
  try {
    return Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}
