/** Tells the data folders that were made with today's safe defaults from those that release 2.0 or earlier made. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const markOf = (home: string): string => join(home, 'safe-defaults');

/** Whether the folder's first start was with a release after 2.0. It stays so for the life of the folder. */
export const isNewFolder = (home: string): boolean => existsSync(markOf(home));

export const markAsNew = (home: string): void =>
  writeFileSync(markOf(home), 'This file makes `muster server` ask for tokens on loopback too. Keep it.\n');
