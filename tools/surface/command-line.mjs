/** The commands of `muster`: arguments, flags, defaults and exit codes, read from the program itself. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { shape } from './shapes.mjs';

/** Sample values that are tried on each flag to find its limits. */
const NUMBERS = ['0', '1', '2', '3', '4', '5', '7', '10', '20', '50', '100', '1000', '10000', '100000', '1000000'];

export async function readCommandLine(folder) {
  const built = (file) => join(folder, 'apps', 'cli', 'dist', file);
  const { createProgram } = await import(pathToFileURL(built('program.js')).href);
  const { EXIT } = await import(pathToFileURL(built('exit-codes.js')).href);
  const found = {};
  for (const command of commandsOf(await programOf(createProgram, built('program.js')))) {
    const parts = {};
    for (const [index, argument] of command.registeredArguments.entries())
      parts[`(${index + 1})`] = { ...shape(argument.variadic ? 'list' : 'text'), called: argument.name() };
    for (const [index, argument] of command.registeredArguments.entries())
      if (!argument.required) parts[`(${index + 1})`].optional = true;
    for (const option of command.options) parts[`(${option.long})`] = flag(option);
    found[nameOf(command)] = shape('command', parts);
  }
  for (const [meaning, code] of Object.entries(EXIT)) found[`exit code ${code}`] = shape(meaning);
  return found;
}

/** The program as it is about to read its arguments. */
async function programOf(createProgram, file) {
  const { Command } = createRequire(file)('commander');
  const { parseAsync } = Command.prototype;
  let program;
  Command.prototype.parseAsync = async function keep() {
    program = this;
  };
  try {
    await createProgram({ env: {}, cwd: '/', terminal: { print() {}, complain() {} } })([]);
  } finally {
    Command.prototype.parseAsync = parseAsync;
  }
  return program;
}

/** The leaf commands, without command groups. */
const commandsOf = (command) =>
  command.commands.length === 0 ? [command] : command.commands.flatMap((inner) => commandsOf(inner));

const nameOf = (command) => (command.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name());

function flag(option) {
  const facts = {};
  if (option.short) facts.short = option.short;
  if (option.defaultValue !== undefined) facts.default = option.defaultValue;
  const taken = option.parseArg ? NUMBERS.filter((number) => isTaken(option, number)) : NUMBERS;
  if (taken.length < NUMBERS.length) facts.takes = taken;
  const type = option.variadic ? 'list' : option.required ? 'text' : option.optional ? 'text or nothing' : 'flag';
  return { ...shape(type, {}, facts), ...(option.mandatory ? {} : { optional: true }) };
}

function isTaken(option, text) {
  try {
    option.parseArg(text, undefined);
    return true;
  } catch {
    return false;
  }
}
