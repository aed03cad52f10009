import { fileURLToPath } from 'node:url';

/** The option of Node that loads the preload. In a bundle it names the single file (`tools/bundle/adapt.mjs`). */
export const preloadOption = (): string =>
  `--require ${JSON.stringify(fileURLToPath(import.meta.resolve('@muster/agent/register')))}`;
