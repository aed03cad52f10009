/** The checksum of the state in a snapshot, as coordinators compute it. */
import { createHash } from 'node:crypto';

export const stateDigest = (state: object): string => createHash('sha256').update(JSON.stringify(state)).digest('hex');
