/**
 * Copies a graph of class instances, which `structuredClone` would turn into plain objects. A function is shared, so it
 * must not be a closure over state that changes.
 */
export function copyDeeply<T>(root: T, shared: readonly object[]): T {
  const copies = new Map<unknown, unknown>(shared.map((value) => [value, value]));
  const copy = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null || value instanceof RegExp) return value;
    if (!copies.has(value)) fill(value, create(value));
    return copies.get(value);
  };
  const fill = (value: object, twin: object): void => {
    copies.set(value, twin);
    if (twin instanceof Map) for (const [key, item] of value as typeof twin) twin.set(copy(key), copy(item));
    else if (twin instanceof Set) for (const item of value as typeof twin) twin.add(copy(item));
    else if (!ArrayBuffer.isView(twin))
      for (const [key, item] of Object.entries(value)) (twin as Record<string, unknown>)[key] = copy(item);
  };
  return copy(root) as T;
}

/** A typed array is copied whole. Anything else is created empty. */
function create(value: object): object {
  if (ArrayBuffer.isView(value)) return (value as Uint8Array).slice();
  if (Array.isArray(value)) return Object.assign([], { length: value.length });
  if (value instanceof Map) return new Map();
  return value instanceof Set ? new Set() : (Object.create(Object.getPrototypeOf(value) as object | null) as object);
}
