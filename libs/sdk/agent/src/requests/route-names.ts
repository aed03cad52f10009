/**
 * Names for routes whose pattern is not known. A segment of a real path may be a person's name, so it leaves the
 * process only if the program's own code spells it out.
 */
import { pathOf } from '@muster/base';

/** Such as `orders`, `b2b`, `oauth2` and `userProfiles`. Paths that begin with an id have to count as one route. */
const WORD = String.raw`(?=[\w-]{1,24}(?:/|$))(?=\d*[a-z_-])[a-z_-]*(?:\d{1,2}[a-z_-]*)?(?:[A-Z][a-z]{2,})*`;
const PATH_START = new RegExp(String.raw`^((?:/(?:api|v\d{1,2})(?=/)){0,2})(?:/(${WORD})(?=/|$))?`);
const PATH_LITERAL = /["'`](\/[\w/.-]{1,100})/g;
/** No URL holds a line break, so one marks the segment that needs evidence. */
const UNPROVEN = /\/\n([^/]*)(\/\*)?/;
const SEGMENTS_MAX = 10_000;

/** Keeps routes apart inside the process, by the beginning of their path. Only its `shown` form may be reported. */
export function guessedPattern(url: string): string {
  const path = pathOf(url);
  const [start = '', prefix = '', segment] = PATH_START.exec(path) ?? [];
  const rest = path.slice(start.length);
  return `${prefix}${segment === undefined ? '' : `/\n${segment}`}${rest === '' || rest === '/' ? rest : '/*'}`;
}

/** The segments of paths that are known to be constant. */
export class ConstantSegments {
  private readonly known = new Set(['api', 'graphql']);

  /** It only grows. */
  get count(): number {
    return this.known.size;
  }

  /** From a path that the program has given to its router. */
  addDeclared(path: string): void {
    for (const segment of path.split('/')) if (/^[\w.~-]+$/.test(segment)) this.add(segment);
  }

  /** From the string literals of a source file. */
  addSource(code: string): void {
    for (const [, path = ''] of code.matchAll(PATH_LITERAL)) this.add(PATH_START.exec(path)?.[2]);
  }

  /** `/users/ada/cards` gives `/users/*` and so on: each segment is constant or a star. */
  masked(path: string): string {
    return path.replaceAll(/[^/]+/g, (segment) => (this.known.has(segment) ? segment : '*'));
  }

  /** Whether `shown` loses nothing of a route that may come from `guessedPattern`. */
  covers(route: string): boolean {
    const segment = UNPROVEN.exec(route)?.[1];
    return segment === undefined || this.known.has(segment);
  }

  shown(route: string): string {
    return route.replace(UNPROVEN, this.covers(route) ? '/$1$2' : '/*');
  }

  private add(segment: string | undefined): void {
    if (segment === undefined || this.known.has(segment) || this.known.size >= SEGMENTS_MAX) return;
    // A copy, because a substring keeps its whole source in memory.
    this.known.add(segment.split('').join(''));
  }
}

/** What the process has given to `use` and `route`. Most versions of Express do not keep the pattern of a mount. */
export const declaredSegments = new ConstantSegments();
