/** Which file system a folder is on, according to `/proc/self/mountinfo` (proc_pid_mountinfo(5)). */

export interface Mount {
  readonly type: string;
  /** Options of the mount and of the file system, such as `vers=4.2` or `nolock`. */
  readonly options: readonly string[];
  /** Whether it has a block device of its own. */
  readonly isOnDevice: boolean;
}

/** The mount that holds `path`, which must be absolute and free of symlinks; undefined if none matches. */
export function mountOf(path: string, mountinfo: string): Mount | undefined {
  let best: { readonly point: string; readonly mount: Mount } | undefined;
  for (const line of mountinfo.split('\n')) {
    const [before, after] = line.split(' - ');
    const [, , device, , escaped, mountOptions] = before?.split(' ') ?? [];
    const [type, , superOptions] = after?.split(' ') ?? [];
    if (device === undefined || escaped === undefined || type === undefined) continue;
    const point = unescaped(escaped);
    // A later mount on the same point hides the earlier one.
    if (!isWithin(path, point) || (best !== undefined && best.point.length > point.length)) continue;
    const options = [mountOptions, superOptions].flatMap((list) => list?.split(',') ?? []);
    best = { point, mount: { type, options, isOnDevice: !device.startsWith('0:') } };
  }
  return best?.mount;
}

const isWithin = (path: string, point: string): boolean =>
  path === point || path.startsWith(point.endsWith('/') ? point : `${point}/`);

const unescaped = (text: string): string =>
  text.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCodePoint(Number.parseInt(octal, 8)));
