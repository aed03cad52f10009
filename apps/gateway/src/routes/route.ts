/** What a route says: which paths go to which service, how, and for whom. */
import type { OwnService } from '@muster/contracts';
import type { RetryPolicy, TagRule } from '@muster/routing';
import { type Exceptions, isOpenedBy, SMALL_BODY_BYTES } from '@muster/service-host';

/** `anyone` needs no credential; `signed-in`: any caller that is known. */
export type Allowed = 'anyone' | 'signed-in' | 'viewer' | 'writer' | 'operator';
export const ALLOWED: readonly Allowed[] = ['anyone', 'signed-in', 'viewer', 'writer', 'operator'];

export interface Route extends RetryPolicy, TagRule {
  /** Matches this path and everything below it. Begins with `/`; no trailing slash except for the root. */
  readonly prefix: string;
  /** Takes the place of `prefix` at the member. */
  readonly target: string;
  /** Undefined: all. */
  readonly methods?: readonly string[];
  /** True: only the path itself, nothing below it. */
  readonly exact?: boolean;
  readonly service: string;
  readonly allow: Allowed;
  readonly isBuiltIn?: boolean;
  /** Of a built-in route. If `allow` is `anyone`, this decides which callers need no credential. */
  readonly audience?: 'reader' | 'poster';
  /** Set by the route table if `service` is one of Muster's own services, and not a team's of the same name. */
  readonly ownService?: OwnService;
  /** Only members with the `expose` tag get requests. */
  readonly byTag?: boolean;
  /** Longest wait for the head of an answer. Milliseconds. Default: `gateway.headersTimeoutMs`. */
  readonly headersTimeoutMs?: number | undefined;
  /** Longest pause within the body of an answer. Milliseconds. Default: `gateway.bodyTimeoutMs`. */
  readonly bodyTimeoutMs?: number | undefined;
  /** Largest body of a request. Bytes. Default: any. */
  readonly bodyBytesMax?: number | undefined;
  /** True: a client stays at one member. Default: what the members' tag `sticky` says. */
  readonly sticky?: boolean | undefined;
  /** True: the member gets the client's `Host`, not its own. */
  readonly keepHost?: boolean | undefined;
  /** True: the route takes gRPC calls and nothing else. Default: it takes the calls of the gRPC service that its prefix names. */
  readonly grpc?: boolean | undefined;
  /** Pages of these origins may send requests that change something. On a route for anyone, all may. */
  readonly origins?: readonly string[] | undefined;
}

/**
 * Whether gRPC calls may take a route. A call keeps its path, so a route below the root leads to one gRPC service at most.
 * A route for all paths must ask for calls, because it would open a port that its members may keep for their peers.
 */
export const takesGrpc = ({ grpc, prefix, byTag, ownService }: Route): boolean =>
  ownService === undefined && (grpc ?? (prefix !== '/' && byTag !== true));

/** A route that every gateway has. Its `allow` follows from its audience and the settings. */
export interface BuiltInRoute extends Omit<Route, 'allow'> {
  readonly audience: 'reader' | 'poster';
  readonly methods: readonly string[];
  readonly bodyBytesMax: number;
}

/** The highest value of `producer.bodyBytesMax`. Each producer applies its own. Bytes. */
const POST_BYTES_MAX = 64 * 1024 * 1024;

/** These apply unless an operator's route has the same prefix. */
export const BUILT_IN_ROUTES: readonly BuiltInRoute[] = [
  {
    prefix: '/api/logs',
    target: '/logs',
    methods: ['GET', 'HEAD'],
    service: 'consumer',
    audience: 'reader',
    bodyBytesMax: SMALL_BODY_BYTES,
  },
  {
    prefix: '/api/logs',
    target: '/logs',
    methods: ['POST'],
    exact: true,
    service: 'producer',
    audience: 'poster',
    bodyBytesMax: POST_BYTES_MAX,
  },
];

export const builtInRoutes = (access: Exceptions & { readonly rolesFile?: string | undefined }): readonly Route[] =>
  BUILT_IN_ROUTES.map((route) => ({
    ...route,
    isBuiltIn: true,
    allow: access.rolesFile === undefined || isOpenedBy(access, route.audience) ? 'anyone' : closedTo(route.audience),
  }));

/** Who may call a built-in route that is not open. */
export const closedTo = (audience: BuiltInRoute['audience']): Allowed => (audience === 'reader' ? 'viewer' : 'writer');

/** The built-in routes under the default settings. */
export const DEFAULT_ROUTES = builtInRoutes({});

/** Prefix of the services that are exposed by tag: `/svc/NAME/…`. */
export const TAGGED_PREFIX = '/svc';

/** Paths that the gateway answers itself, with everything below them: no route takes them. */
export const OWN_PATHS: readonly string[] = [
  '/actuator',
  '/api/cluster',
  '/api/fleet',
  '/api/session',
  '/cluster',
  '/dashboard',
  '/docs',
  '/docs-json',
  '/health',
  '/login',
  '/logout',
  '/metrics',
  '/ui',
];
