/** Finds the route of a request in Go. `otelhttp` has it only in the name of the span, and after a panic not even there. */
import { copyText } from '@muster/counting';

const PATH_IN_NAME = /^(?:[A-Z]+ ){0,2}[\w.-]*(\/\S*)$/;
const PLACEHOLDER = /\{[\w.$]+\}/;
const ROUTES_MAX = 256;

export class GoRoutes {
  /** Maps each route that a span has named to its segments. */
  private readonly known = new Map<string, readonly string[]>();

  /** `isInProgram` says whether the program itself holds a text. */
  constructor(private readonly isInProgram: (text: string) => boolean) {}

  /** A program may name its spans after the raw path, so a name without a placeholder must be a text of the program. */
  readName(name: string, path: string, isFound: boolean): string | undefined {
    const route = PATH_IN_NAME.exec(name)?.[1];
    if (route === undefined) return undefined;
    const isPattern = PLACEHOLDER.test(route) && !/[{%]/.test(path);
    if (!isPattern && !(isFound && this.isInProgram(route))) return undefined;
    if (this.known.size < ROUTES_MAX && !this.known.has(route))
      this.known.set(copyText(route), copyText(route).split('/'));
    return route;
  }

  /** Returns the known route that fits the path with the most fixed segments. */
  match(path: string): string | undefined {
    const given = path.split('/');
    const countFixed = (segments: readonly string[]): number => segments.filter((it, at) => it === given[at]).length;
    const fitting = [...this.known].filter(([, segments]) => fits(segments, given));
    return fitting.sort(([, a], [, b]) => countFixed(b) - countFixed(a))[0]?.[0];
  }
}

/** A route that ends in a slash fits any longer path too, but that may belong to a route which is not known yet. */
function fits(segments: readonly string[], given: readonly string[]): boolean {
  const hasRest = segments.at(-1)?.endsWith('...}') === true;
  const fitsAt = (segment: string, at: number): boolean =>
    segment === '{$}' ? given[at] === '' : segment === given[at] || (segment.startsWith('{') && Boolean(given[at]));
  return (hasRest || segments.length === given.length) && segments.every(fitsAt);
}
