/**
 * Keeps the embedded database from filling its disk. Without room for its write-ahead log the engine aborts, and can
 * then neither answer nor delete. The bus and the coordinators often share that disk.
 */
import { statfsSync } from 'node:fs';
import { TypeORMError } from 'typeorm';

/** Twice the usual maximum of the write-ahead log. */
const RESERVE_MEGABYTES = 128;

/** Has the SQLSTATE that a server reports for a full disk. */
class DiskFull extends TypeORMError {
  readonly code = '53100';
}

export function refuseWithoutReserve(folder: string, reserveMegabytes = RESERVE_MEGABYTES): void {
  const { bavail, bsize, blocks } = statfsSync(folder);
  // Some virtual file systems report no size.
  if (blocks > 0 && bavail * bsize < reserveMegabytes * 1e6)
    throw new DiskFull(
      `the disk of ${folder} has less than ${reserveMegabytes} MB free, so records wait on the bus: free some space, and limit growth with consumer.logsKeepMegabytes`,
    );
}
