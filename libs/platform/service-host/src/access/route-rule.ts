/** What every route states about itself: who may call it, and how large its body may be. */
import { LANE_PATH, LANE_PROTOCOL } from '@muster/contracts';
import { RouteConfig } from '@nestjs/platform-fastify';
import type { Role } from './tokens.js';

/** Who may call a route. A service without tokens admits its own machine instead. */
export type Audience =
  | 'anyone'
  /** The handler checks a signature made with the secret of the cluster. */
  | 'signed'
  | GuardedAudience;

/** The audiences that a gate checks. */
export type GuardedAudience =
  /** A viewer; anyone under `access.openReads`. */
  | 'reader'
  /** An agent; anyone under `access.openReads`. */
  | 'agent-reader'
  /** A viewer or an agent; anyone under `access.openReads`. */
  | 'reader-or-agent'
  /** The role `metrics`; anyone under `access.openMetrics`. */
  | 'scraper'
  /** A writer; anyone under `access.openPosts`. */
  | 'poster'
  | 'viewer'
  | 'agent'
  | 'operator'
  /** An operator, or a gateway that names the person for whom it speaks. */
  | 'operator-or-gateway';

/** The settings that open a kind of route to everybody. */
export interface Exceptions {
  readonly openReads?: boolean;
  readonly openPosts?: boolean;
  readonly openMetrics?: boolean;
}

type Requirement = { readonly role: Exclude<Role, 'gateway'>; readonly unless?: keyof Exceptions };

const REQUIREMENTS: Readonly<Record<GuardedAudience, Requirement>> = {
  reader: { role: 'viewer', unless: 'openReads' },
  'agent-reader': { role: 'agent', unless: 'openReads' },
  'reader-or-agent': { role: 'viewer', unless: 'openReads' },
  scraper: { role: 'metrics', unless: 'openMetrics' },
  poster: { role: 'writer', unless: 'openPosts' },
  viewer: { role: 'viewer' },
  agent: { role: 'agent' },
  operator: { role: 'operator' },
  'operator-or-gateway': { role: 'operator' },
};

export const roleFor = (allow: GuardedAudience): Requirement['role'] => REQUIREMENTS[allow].role;

/** Whether one of the exceptions can open such a route. */
export const canBeOpened = (allow: GuardedAudience): boolean => REQUIREMENTS[allow].unless !== undefined;

export function isOpenedBy(exceptions: Exceptions, allow: GuardedAudience): boolean {
  const { unless } = REQUIREMENTS[allow];
  return unless !== undefined && exceptions[unless] === true;
}

/** Bytes, > 0; or a function that reads them from the configuration of the service. */
export type BodyLimit = number | ((config: never) => number);

export interface RouteRule {
  readonly allow: Audience;
  /** Required for every method but GET and HEAD, whose bodies are never read. */
  readonly bodyBytesMax: BodyLimit | undefined;
}

/** A route of a running service. */
export interface StatedRoute {
  readonly method: string;
  /** The pattern, with `:name` and `*`. */
  readonly path: string;
  readonly allow: Audience;
  /** Bytes; 0 where no body is read. */
  readonly bodyBytesMax: number;
  /** The protocol, for a route that is reached only by an upgrade. */
  readonly upgrade?: string;
}

/** Enough for a form, an action or another request of a few fields. Bytes. */
export const SMALL_BODY_BYTES = 16 * 1024;
/** Enough for the 1,000 heartbeats that one request may hold, at 8 KiB each. Bytes. */
export const BEATS_BODY_BYTES = 8 * 1024 * 1024;

/** Direct lanes, at whichever service keeps the members. */
export const AGENT_LANE: StatedRoute = {
  method: 'GET',
  path: LANE_PATH,
  allow: 'agent',
  bodyBytesMax: 0,
  upgrade: LANE_PROTOCOL,
};

/** The rule of a Nest handler. */
export const Allow = (audience: Audience, bodyBytesMax?: BodyLimit): MethodDecorator =>
  RouteConfig(allow(audience, bodyBytesMax).config);

/** The rule of a plain Fastify route, as its options. */
export const allow = (
  audience: Audience,
  bodyBytesMax?: BodyLimit,
): { readonly config: { readonly rule: RouteRule } } => ({ config: { rule: { allow: audience, bodyBytesMax } } });

export const ruleIn = (routeConfig: unknown): RouteRule | undefined =>
  (routeConfig as { readonly rule?: RouteRule } | undefined)?.rule;

export const isRead = (method: string): boolean => method === 'GET' || method === 'HEAD';
