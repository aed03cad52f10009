/** `muster user`: edits the file of users, which gateways reload within a second. */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import {
  digestOfKey,
  drawApiKey,
  drawPassword,
  editUsers,
  hashPassword,
  isApiKeyUser,
  readUsers,
  removeStalePassword,
  textOf,
  type User,
  userName,
  type UserRole,
  whyNoPassword,
  withoutUser,
  withUser,
} from '@muster/accounts';
import { messageOf } from '@muster/base';
import { variableOf } from '@muster/config/values';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { dataFolderOf } from '../../options/data-folder.js';

export interface UserOptions {
  readonly file?: string | undefined;
  readonly data?: string | undefined;
}

export interface SecretChoice {
  /** Generate a password and print it. */
  readonly generate?: boolean | undefined;
  /** Generate a password and write it to this file instead. */
  readonly passwordTo?: string | undefined;
}

export interface AddOptions extends UserOptions, SecretChoice {
  readonly name: string;
  readonly role: UserRole;
  /** Create an API key for a program, which cannot sign in. */
  readonly apiKey?: boolean | undefined;
  /** Do nothing if any user exists. */
  readonly ifNone?: boolean | undefined;
}

const FILE_VARIABLE = 'MUSTER_ACCOUNTS_USERS_FILE';

/** The users file that gateways read: the named one, else that of a container, the local cluster or a server. */
export function usersFile({ env, cwd }: CliContext, { file, data }: UserOptions): string {
  const named = file ?? variableOf(env, FILE_VARIABLE);
  if (named !== null) return resolve(cwd, named);
  return join(dataFolderOf({ env, cwd }, data), 'users');
}

export async function runUserAdd(context: CliContext, options: AddOptions): Promise<ExitCode> {
  const path = usersFile(context, options);
  const name = nameOf(options.name);
  const users = await usersIn(path);
  if (options.ifNone === true && users.length > 0) {
    context.terminal.print(`there are users in ${path} already: ${name} was not added`);
    return EXIT.ok;
  }
  if (users.some((user) => user.name === name)) throw taken(name, path);
  const key = options.apiKey === true ? drawApiKey() : null;
  const proof = key === null ? await provenBy(context, name, options) : { hash: digestOfKey(key), shown: null };
  await change(path, (text) => {
    // Another process may have added the name since the first check.
    if (parsed(path, text).some((user) => user.name === name)) throw taken(name, path);
    return withUser(text, { name, role: options.role, proof: proof.hash });
  });
  const print = (...lines: string[]): void => context.terminal.print(...lines);
  if (key === null) {
    print(`${name} can sign in as ${options.role}.`);
    if (proof.shown !== null) print(`Password: ${proof.shown}`);
  } else
    print(
      `${name} may call gateways as ${options.role}, with the header`,
      `  Authorization: Bearer ${key}`,
      'The key is not shown again.',
    );
  return EXIT.ok;
}

export async function runUserPassword(
  context: CliContext,
  options: UserOptions & SecretChoice & { readonly name: string },
): Promise<ExitCode> {
  const path = usersFile(context, options);
  const user = await known(path, options.name);
  if (isApiKeyUser(user))
    throw new CliError(
      EXIT.usage,
      `${user.name} is a program with an API key: remove it and add it again for a new one`,
    );
  const proof = await provenBy(context, user.name, options);
  await change(path, (text) => withUser(text, { ...user, proof: proof.hash }));
  context.terminal.print(`${user.name} has a new password, and is signed out everywhere.`);
  if (proof.shown !== null) context.terminal.print(`Password: ${proof.shown}`);
  return EXIT.ok;
}

export async function runUserRemove(
  context: CliContext,
  options: UserOptions & { readonly name: string },
): Promise<ExitCode> {
  const path = usersFile(context, options);
  const { name } = await known(path, options.name);
  await change(path, (text) => withoutUser(text, name));
  context.terminal.print(`${name} is removed, and signed out everywhere.`);
  return EXIT.ok;
}

export async function runUserList(
  context: CliContext,
  options: UserOptions & { readonly json: boolean },
): Promise<ExitCode> {
  const path = usersFile(context, options);
  const users = await usersIn(path);
  const { terminal } = context;
  const print = (text: string): void => terminal.print(text);
  const rows = users.map((user) => ({
    name: user.name,
    role: user.role,
    signsInBy: isApiKeyUser(user) ? 'API key' : 'password',
  }));
  if (options.json) print(JSON.stringify({ file: path, users: rows }, null, 2));
  else if (rows.length === 0)
    print(`Nobody yet in ${path}. \`${terminal.command} user add NAME --role operator\` adds somebody.`);
  else {
    const width = Math.max(...rows.map(({ name }) => name.length));
    for (const { name, role, signsInBy } of rows) print(`${name.padEnd(width)}  ${role.padEnd(8)}  ${signsInBy}`);
  }
  return EXIT.ok;
}

/** Prompts for a password or generates one. `shown` is the password to print, if any. */
async function provenBy(
  { askSecret, cwd }: CliContext,
  name: string,
  { generate, passwordTo }: SecretChoice,
): Promise<{ readonly hash: string; readonly shown: string | null }> {
  if (generate === true || passwordTo !== undefined) {
    const password = drawPassword();
    if (passwordTo !== undefined) await writeSecret(resolve(cwd, passwordTo), password);
    return { hash: await hashPassword(password), shown: passwordTo === undefined ? password : null };
  }
  const password = (await askSecret?.(`Password for ${name}: `)) ?? null;
  if (password === null || password === '')
    throw new CliError(EXIT.usage, 'no password was given: type it, pipe it in, or pass --generate');
  const fault = whyNoPassword(password, name);
  if (fault !== null) throw new CliError(EXIT.usage, `${fault}: choose a longer one, or pass --generate`);
  return { hash: await hashPassword(password), shown: null };
}

async function writeSecret(path: string, password: string): Promise<void> {
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await writeFile(path, `${password}\n`, { mode: 0o600 });
  } catch (error) {
    throw new CliError(EXIT.failed, `the password cannot be written to ${path}: ${messageOf(error)}`);
  }
}

function nameOf(text: string): string {
  const name = userName(text);
  if (name !== null) return name;
  throw new CliError(
    EXIT.usage,
    `'${text.slice(0, 80)}' is not a valid user name: use at most 64 letters, digits and . _ - + @, without spaces`,
  );
}

const taken = (name: string, path: string): CliError =>
  new CliError(EXIT.failed, `${name} is in ${path} already: \`muster user password ${name}\` gives a new password`);

async function known(path: string, text: string): Promise<User> {
  const name = nameOf(text);
  const user = (await usersIn(path)).find((one) => one.name === name);
  if (user !== undefined) return user;
  throw new CliError(EXIT.failed, `nobody is named ${name} in ${path}: \`muster user list\` shows who is there`);
}

async function usersIn(path: string): Promise<readonly User[]> {
  try {
    return parsed(path, await textOf(path));
  } catch (error) {
    throw failed(path, error);
  }
}

function parsed(path: string, text: string): readonly User[] {
  const read = readUsers(text);
  if (read.kind === 'users') return read.users;
  throw new CliError(EXIT.failed, `${path} cannot be used: ${read.problems.join('; ')}`);
}

async function change(path: string, edit: (text: string) => string): Promise<void> {
  try {
    await editUsers(path, edit);
    await removeStalePassword(path);
  } catch (error) {
    throw failed(path, error);
  }
}

const failed = (path: string, error: unknown): CliError =>
  error instanceof CliError ? error : new CliError(EXIT.failed, `${path} cannot be changed: ${messageOf(error)}`);
