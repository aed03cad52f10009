/** The options with which Node was started. */

/** Returns the names without their values. Node takes `_` for `-` in a name, and quotes in `NODE_OPTIONS`. */
export const optionNamesIn = (execArgv: readonly string[], nodeOptions = ''): string[] =>
  [...execArgv, ...nodeOptions.replaceAll('"', '').split(/\s+/)].flatMap(
    (word) => /^--[\w-]+/.exec(word)?.[0].replaceAll('_', '-') ?? [],
  );

export const ownOptionNames = (): string[] => optionNamesIn(process.execArgv, process.env['NODE_OPTIONS']);
