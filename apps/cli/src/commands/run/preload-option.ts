/** The option of Node that loads the preload. In a bundle it names the single file (`tools/bundle/adapt.mjs`). */
export const preloadOption = (): string => `--import ${import.meta.resolve('@muster/agent/register')}`;
