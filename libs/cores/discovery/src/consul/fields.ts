/** Reads a JSON object as Consul does: keys in any case and with any underscores, and null for "not given". */
import { goDurationMs } from './duration.js';

/** A body that cannot be taken. The message names the field. */
export class InvalidBody extends Error {
  override readonly name = 'InvalidBody';
}

const keyOf = (name: string): string => name.toLowerCase().replaceAll('_', '');
const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const SHOWN_MAX = 60;

export class Fields {
  private readonly values = new Map<string, unknown>();

  /** `what` names the object in messages. */
  constructor(json: unknown, what: string) {
    if (!isObject(json)) throw new InvalidBody(`${what} must be a JSON object`);
    for (const [name, value] of Object.entries(json))
      if (value !== null && value !== '') this.values.set(keyOf(name), value);
  }

  /** Undefined also for an empty list, which clients in Go send for "not given". */
  raw(name: string): unknown {
    const value = this.values.get(keyOf(name));
    return Array.isArray(value) && value.length === 0 ? undefined : value;
  }

  text(name: string): string | undefined {
    const value = this.raw(name);
    if (value === undefined || typeof value === 'string') return value;
    throw this.invalid(name, 'a string');
  }

  flag(name: string): boolean {
    return this.raw(name) === true || this.raw(name) === 'true';
  }

  /** Also takes digits in a string, as they come from an environment variable. Default 0. */
  whole(name: string): number {
    const value = this.raw(name) ?? 0;
    const number = typeof value === 'string' && /^\d{1,9}$/.test(value) ? Number(value) : value;
    if (Number.isInteger(number) && Number(number) >= 0) return Number(number);
    throw this.invalid(name, 'a whole number');
  }

  /** A number counts nanoseconds. Undefined for 0. */
  durationMs(name: string): number | undefined {
    const value = this.raw(name) ?? 0;
    const ms = typeof value === 'number' ? value / 1e6 : typeof value === 'string' ? goDurationMs(value) : null;
    if (ms === null || ms < 0) throw this.invalid(name, 'a time such as 10s');
    return ms === 0 ? undefined : Math.ceil(ms);
  }

  list(name: string): readonly unknown[] {
    const value = this.raw(name) ?? [];
    if (Array.isArray(value)) return value;
    throw this.invalid(name, 'a list');
  }

  texts(name: string): string[] {
    const list = this.list(name);
    if (list.every((one) => typeof one === 'string')) return [...list];
    throw this.invalid(name, 'a list of strings');
  }

  /** A value that is a list of strings, as in headers, is joined. */
  textMap(name: string): Record<string, string> {
    const value = this.raw(name) ?? {};
    const pairs = isObject(value)
      ? Object.entries(value).map(([key, one]) => [key, [one ?? ''].flat()] as const)
      : null;
    if (pairs?.every(([, parts]) => parts.every((part) => typeof part === 'string')) !== true)
      throw new InvalidBody(`${name} must be an object of strings`);
    return Object.fromEntries(pairs.map(([key, parts]) => [key, parts.join(', ')]));
  }

  private invalid(name: string, wanted: string): InvalidBody {
    // Deep nesting would overflow the stack, so only the first level is shown.
    const shown = JSON.stringify(this.raw(name), (_, value: unknown) =>
      value === this.raw(name) || typeof value !== 'object' || value === null ? value : '…',
    );
    return new InvalidBody(`${name} is ${shown.slice(0, SHOWN_MAX)}: give it ${wanted}`);
  }
}
