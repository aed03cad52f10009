/** Bun and Deno claim a version of Node too, so only their own versions tell them from it. */
const NAMES = { bun: 'Bun', deno: 'Deno' };

/** Such as `Bun 1.2.0`. Undefined on Node. */
export function otherRuntime(): string | undefined {
  const found = Object.entries(NAMES).find(([key]) => process.versions[key] !== undefined);
  return found && `${found[1]} ${process.versions[found[0]]}`;
}
