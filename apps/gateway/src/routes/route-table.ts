/**
 * Matches a request to a route and computes the forwarded path. Pure.
 *
 * The longest prefix wins. Only the prefix is replaced and the rest is not normalised, so a path is refused if another
 * server could read it as belonging to a different route.
 */
import { findOwnServiceNamed, nameOwnService } from '@muster/membership';
import { leadsElsewhere, pathIn, plainPath } from '@muster/routing';
import { DEFAULT_ROUTES, OWN_PATHS, type Route, TAGGED_PREFIX } from './route.js';

export type RouteMatch =
  | { readonly kind: 'route'; readonly route: Route; readonly path: string }
  /** A route matches the path, but does not allow the method. */
  | { readonly kind: 'method-not-allowed'; readonly allowed: readonly string[] }
  /** A member could interpret the path differently. `reason` says how, and gives the remedy. */
  | { readonly kind: 'ambiguous-path'; readonly reason: string }
  | { readonly kind: 'not-ours' };

const OWN_PATH = new RegExp(`^(?:${OWN_PATHS.join('|')})(?:/|$)`);
const SERVICE_NAME = /^[a-z][a-z0-9-]{0,62}$/;

export class RouteTable {
  /** By prefix, the longest first. */
  private readonly groups: readonly (readonly Route[])[];

  /** `own`: routes of the operator, which take the place of built-in ones with the same prefix. */
  constructor(
    private readonly own: readonly Route[] = [],
    private readonly builtIn = DEFAULT_ROUTES,
    private readonly takenNames: ReadonlySet<string> = new Set(),
  ) {
    const groups = new Map<string, Route[]>();
    const taken = new Set(own.map(({ prefix }) => prefix));
    for (const route of [...own, ...builtIn.filter(({ prefix }) => !taken.has(prefix))])
      groups.set(route.prefix, [...(groups.get(route.prefix) ?? []), resolve(route, takenNames)]);
    this.groups = [...groups.values()].toSorted((one, other) => prefixOf(other).length - prefixOf(one).length);
  }

  get routes(): readonly Route[] {
    return this.groups.flat();
  }

  /** Returns the table for a cluster in which teams use these names of Muster's own services. */
  besideTeams(takenNames: ReadonlySet<string>): RouteTable {
    return new RouteTable(this.own, this.builtIn, takenNames);
  }

  match(method: string, url: string): RouteMatch {
    const path = pathIn(url);
    const group = this.groupOf(path);
    if (group === null) return { kind: 'not-ours' };
    if (leadsElsewhere(path))
      return {
        kind: 'ambiguous-path',
        reason: 'the path has "." or ".." segments, or a "\\": send it in its plain form',
      };
    const plain = plainPath(path);
    const other = plain === path ? group : this.groupOf(plain, true);
    if (other !== null && prefixOf(other) !== prefixOf(group))
      return {
        kind: 'ambiguous-path',
        reason: `the path could be read as one below ${prefixOf(other)}: if that is meant write it so, without "%", ";", double slashes and capitals`,
      };
    const route = group.find(({ methods }) => methods === undefined || methods.includes(method));
    if (route === undefined)
      return { kind: 'method-not-allowed', allowed: group.flatMap(({ methods = [] }) => methods) };
    return { kind: 'route', route, path: forwarded(route, url) };
  }

  /** The routes that match a path. They share one prefix. */
  private groupOf(path: string, isPlain = false): readonly Route[] | null {
    if (OWN_PATH.test(path)) return null;
    const tagged = taggedRoute(path, this.takenNames);
    for (const group of this.groups) {
      const prefix = prefixOf(group);
      // Longer prefixes were already checked, so the tagged route wins.
      if (tagged !== null && prefix.length < tagged.prefix.length) break;
      if (!isAtOrBelow(path, isPlain ? prefix.toLowerCase() : prefix)) continue;
      const holding = group.filter(({ exact }) => exact !== true || path === prefix);
      if (holding.length > 0) return holding;
    }
    return tagged === null ? null : [tagged];
  }
}

/**
 * A built-in route leads to Muster's own service. An operator's route leads to the team's service of that name
 * if there is one. Muster's own services take no requests from other origins, whatever the route says.
 */
function resolve(route: Route, takenNames: ReadonlySet<string>): Route {
  const service = route.isBuiltIn === true ? nameOwnService(route.service, takenNames) : route.service;
  const ownService = findOwnServiceNamed(service, takenNames);
  return ownService === undefined ? route : { ...route, service, ownService, origins: undefined };
}

/** The `/svc/NAME` route for a path, whether or not any member has the tag. */
function taggedRoute(path: string, takenNames: ReadonlySet<string>): Route | null {
  if (!path.startsWith(`${TAGGED_PREFIX}/`)) return null;
  const [service = ''] = path.slice(TAGGED_PREFIX.length + 1).split('/', 1);
  if (!SERVICE_NAME.test(service) || findOwnServiceNamed(service, takenNames) !== undefined) return null;
  return { prefix: `${TAGGED_PREFIX}/${service}`, target: '/', service, allow: 'signed-in', byTag: true };
}

const prefixOf = (group: readonly Route[]): string => group[0]?.prefix ?? '';

export const isAtOrBelow = (path: string, prefix: string): boolean =>
  path.startsWith(prefix) && (path.length === prefix.length || prefix === '/' || path[prefix.length] === '/');

function forwarded({ prefix, target }: Route, url: string): string {
  const rest = url.slice(prefix === '/' ? 0 : prefix.length);
  const path = target === '/' ? rest : target + rest;
  if (path.startsWith('/') && path[1] !== '/') return path;
  // Many parsers read a leading `//name` as a host.
  return `/${path.replace(/^\/+/, '')}`;
}
