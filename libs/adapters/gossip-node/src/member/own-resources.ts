import { availableParallelism, totalmem } from 'node:os';
import type { Resources } from '@muster/contracts';

/** What this process may use, as Node sees it. */
export const ownResources = (): Resources => ({
  cores: availableParallelism(),
  memoryBytes: Math.min(process.constrainedMemory() || Infinity, totalmem()),
});
