/** Reads the fields of a message, which are a map; what is absent has its zero value, as in Go. */
import { Unpacker, type Value, WireError } from './msgpack.js';

export class Fields {
  private readonly values: ReadonlyMap<string, Value>;

  constructor(value: Value) {
    if (!(value instanceof Map)) throw new WireError('a message is no map of its fields');
    this.values = value;
  }

  static of(bytes: Buffer): Fields {
    return new Fields(new Unpacker(bytes).next());
  }

  uint(name: string, max = Number.MAX_SAFE_INTEGER): number {
    const value = this.values.get(name) ?? 0;
    if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max) return value;
    throw this.wrong(name, `a whole number up to ${max}`);
  }

  real(name: string): number {
    const value = this.values.get(name) ?? 0;
    if (typeof value === 'number') return value;
    throw this.wrong(name, 'a number');
  }

  flag(name: string): boolean {
    const value = this.values.get(name) ?? false;
    if (typeof value === 'boolean') return value;
    throw this.wrong(name, 'yes or no');
  }

  /** Returns a copy, so that keeping it does not retain the whole packet. */
  bytes(name: string, bytesMax: number): Uint8Array {
    const value = this.values.get(name) ?? NOTHING;
    if (value instanceof Uint8Array && value.length <= bytesMax) return Uint8Array.from(value);
    throw this.wrong(name, `at most ${bytesMax} bytes`);
  }

  text(name: string, bytesMax: number): string {
    return Buffer.from(this.bytes(name, bytesMax)).toString();
  }

  list(name: string): readonly Value[] {
    const value = this.values.get(name) ?? [];
    if (Array.isArray(value)) return value as readonly Value[];
    throw this.wrong(name, 'a list');
  }

  map(name: string): ReadonlyMap<string, Value> {
    const value = this.values.get(name) ?? new Map<string, Value>();
    if (value instanceof Map) return value;
    throw this.wrong(name, 'a map');
  }

  private wrong(name: string, wanted: string): WireError {
    return new WireError(`field ${name} is not ${wanted}`);
  }
}

const NOTHING = new Uint8Array();
