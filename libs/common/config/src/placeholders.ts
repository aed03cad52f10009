/**
 * Expands environment variables in values: `${NAME}`, `${NAME:-default}`, and `$(NAME)` as a whole value, which
 * Kubernetes leaves when it does not know the name. `$${` stands for the text `${`.
 */
import { type Environment, plainValue } from './environment.js';

const PLACEHOLDER = /\$\$\{|\$\{([A-Za-z_][A-Za-z0-9_]*)(?::?-([^}]*))?\}|^\$\(([A-Za-z_][A-Za-z0-9_]*)\)$/g;

export interface Filled<T = unknown> {
  readonly value: T;
  /** Names that the environment lacks. */
  readonly missing: readonly string[];
}

/** Recurses into lists and maps. Returns the identical value if it has no placeholders. */
export function filled(value: unknown, env: Environment): Filled {
  if (typeof value === 'string') return filledText(value, env);
  if (typeof value !== 'object' || value === null) return { value, missing: [] };
  const entries = Object.entries(value).map(([key, item]) => [key, filled(item, env)] as const);
  if (entries.every(([key, item]) => item.value === (value as Record<string, unknown>)[key] && !item.missing.length))
    return { value, missing: [] };
  const items = entries.map(([key, item]) => [key, item.value] as const);
  return {
    value: Array.isArray(value) ? items.map(([, item]) => item) : Object.fromEntries(items),
    missing: entries.flatMap(([, { missing }]) => missing),
  };
}

function filledText(text: string, env: Environment): Filled<string> {
  const missing: string[] = [];
  const value = text.replaceAll(PLACEHOLDER, (written, braced?: string, otherwise?: string, round?: string) => {
    const name = braced ?? round;
    if (name === undefined) return '${';
    const found = plainValue(env, name) || otherwise;
    if (found === undefined) missing.push(name);
    return found ?? written;
  });
  return { value, missing };
}

/** An environment variable, cleaned and expanded; null if it is empty or cannot be expanded. */
export function variableOf(env: Environment, name: string): string | null {
  const { value, missing } = filledText(plainValue(env, name), env);
  return value === '' || missing.length > 0 ? null : value;
}
