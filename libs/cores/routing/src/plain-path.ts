/**
 * Normalises a path as a service behind the gateway might. Pure.
 *
 * Servers differ: some decode `%2F` before routing, merge slashes, treat `\` as `/`, strip `;…` from a segment or
 * ignore case. Paths are forwarded unchanged, so a route must be right for each of these readings.
 */

/** Without query and fragment. */
export function pathIn(url: string): string {
  const end = url.search(/[?#]/);
  return end === -1 ? url : url.slice(0, end);
}

/** In lower case, decoded until nothing is left to decode, with single slashes and without `;…`. */
export function plainPath(path: string): string {
  if (!/[%A-Z;\\]|\/\//.test(path)) return path;
  let plain = path;
  for (let before = ''; before !== plain;) {
    before = plain;
    // Letters outside ASCII stay encoded: no route has them, and they may be in any character set.
    plain = plain.replaceAll(/%([0-7][0-9a-f])/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
  }
  return plain
    .toLowerCase()
    .replaceAll('\\', '/')
    .replaceAll(/;[^/]*/g, '')
    .replaceAll(/\/{2,}/g, '/');
}

/** Whether the path has a backslash, or a server could find a `.` or `..` segment or a NUL byte in it. */
export function leadsElsewhere(path: string): boolean {
  if (!/[.%\\]/.test(path)) return false;
  return (
    path.includes('\\') ||
    plainPath(path)
      .split('/')
      .some((segment) => /^\.{1,2}$|\0/.test(segment))
  );
}
