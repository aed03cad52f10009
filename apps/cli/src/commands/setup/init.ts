/** `muster init`: writes a configuration file to start from. */
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { messageOf } from '@muster/base';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { SETTINGS } from '../../init/settings.generated.js';
import { startingConfig } from '../../init/starting-config.js';
import { quoted } from '../../terminal/quoted.js';

export interface InitOptions {
  /** A file, a folder to put `muster.yaml` in, or `-` for standard output. */
  readonly file: string;
  readonly force: boolean;
}

export function runInit({ cwd, terminal }: CliContext, { file, force }: InitOptions): ExitCode {
  const text = startingConfig(SETTINGS);
  if (file === '-') {
    terminal.print(...text.trimEnd().split('\n'));
    return EXIT.ok;
  }
  let path = resolve(cwd, file);
  try {
    if (file.endsWith('/') || statSync(path, { throwIfNoEntry: false })?.isDirectory() === true)
      path = join(path, 'muster.yaml');
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { flag: force ? 'w' : 'wx' });
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST' && syscall === 'open')
      throw new CliError(EXIT.failed, `${path} exists already: name another file, or replace it with --force`);
    throw new CliError(EXIT.failed, `cannot write ${path}: ${messageOf(error)}`);
  }
  terminal.print(`Wrote ${path}: ${SETTINGS.length} settings, each explained and at its default.`);
  terminal.print('Edit it, then try it with', `  ${terminal.command} up --config ${quoted(path)}`);
  return EXIT.ok;
}
