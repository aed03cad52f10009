/** Reads the routes of an operator out of the text of a YAML file. Pure: every problem comes with its line and remedy. */
import { readDocument } from '@muster/config';
import { serviceSchema } from '@muster/contracts';
import { plainPath } from '@muster/routing';
import { z } from 'zod';
import { ALLOWED, type Allowed, OWN_PATHS, type Route } from './route.js';
import { isAtOrBelow } from './route-table.js';

export type ReadRoutes =
  | { readonly kind: 'routes'; readonly routes: readonly Route[] }
  | { readonly kind: 'unreadable'; readonly problems: readonly string[] };

/** Limit per file, because matching a request may scan all routes. */
const ROUTES_MAX = 1000;
/** The form of Node's method names. */
const METHOD = /^[A-Z][A-Z-]{0,31}$/;

/** A trailing slash is redundant: a prefix always covers the paths below it. */
const withoutEnd = (path: string): string => path.replace(/(?<=.)\/+$/, '');

const path = z
  .string()
  .max(1024)
  .regex(/^\//, 'must begin with "/"')
  .regex(/^[^?#%;*{}\\\s]*$/, 'must be a plain path: no "%", "*", "{", ";", query or blanks')
  .transform(withoutEnd)
  .refine((text) => !text.split('/').some((part) => part === '.' || part === '..'), 'must not have "." or ".." in it')
  .refine((text) => !text.includes('//'), 'must not have double slashes in it');

/** One method, several after commas or blanks, or a list, in any case. */
const methods = z.preprocess(
  (value) => {
    const names: unknown = typeof value === 'string' ? value.split(/[\s,]+/).filter((name) => name !== '') : value;
    return Array.isArray(names) ? names.map((name) => (typeof name === 'string' ? name.toUpperCase() : name)) : names;
  },
  z
    .array(z.string().regex(METHOD, 'must be names of methods, such as GET'))
    .min(1, 'must name a method, or be left out'),
);

const origin = z
  .string()
  .refine((text) => URL.parse(text)?.origin === text, 'must be an origin without a path, such as https://app.example');

/** YAML reads `2` and `true` as other types. It reads `1.10` as 1.1, so fractions need quotes. */
const tags = z.record(
  z.string().min(1).max(64),
  z.preprocess(
    (value) => (Number.isInteger(value) || typeof value === 'boolean' ? String(value) : value),
    z.string('must be text: put it in quotes').max(256),
  ),
);

const split = z
  .array(z.strictObject({ tags, weight: z.number().min(0) }))
  .max(16)
  .refine((groups) => groups.some(({ weight }) => weight > 0), 'must have a group with a weight above 0');

const routeSchema = z.strictObject({
  prefix: path,
  service: serviceSchema,
  path: path.default('/'),
  tags: tags.optional(),
  split: split.optional(),
  methods: methods.optional(),
  allow: z.enum(ALLOWED as [Allowed, ...Allowed[]]).default('signed-in'),
  headersTimeoutMs: z.int().min(100).max(3_600_000).optional(),
  bodyTimeoutMs: z.int().min(100).max(86_400_000).optional(),
  bodyBytesMax: z.int().min(0).optional(),
  retries: z.boolean().optional(),
  retryOn: z.array(z.int().min(400).max(599)).max(32).optional(),
  idempotent: z.boolean().optional(),
  sticky: z.boolean().optional(),
  keepHost: z.boolean().optional(),
  grpc: z.boolean().optional(),
  origins: z.array(origin).max(64).optional(),
});
type WrittenRoute = z.output<typeof routeSchema>;

const fileSchema = z.strictObject({ routes: z.array(routeSchema).max(ROUTES_MAX) });
const NAMES = ['routes', ...Object.keys(routeSchema.shape), 'weight'];

export function readRoutes(text: string): ReadRoutes {
  const read = readDocument(fileSchema, text, NAMES);
  if (read.kind === 'unreadable') return read;
  const { routes } = read.value;
  const problems = routes.flatMap((route, index) => {
    const problem = clashOf(route, routes.slice(0, index));
    return problem === null ? [] : [`line ${read.lineOf(['routes', index, 'prefix'])}: ${problem}`];
  });
  if (problems.length > 0) return { kind: 'unreadable', problems };
  return { kind: 'routes', routes: routes.map(({ path: target, ...route }) => ({ ...route, target })) };
}

function clashOf({ prefix, service, methods: own }: WrittenRoute, before: readonly WrittenRoute[]): string | null {
  const taken = OWN_PATHS.find((one) => isAtOrBelow(plainPath(prefix), one));
  if (taken !== undefined) return `the gateway itself answers ${taken}: take another prefix for ${service}`;
  if (service === 'muster-gateway') return 'a gateway cannot be behind itself: name the service that is to answer';
  for (const other of before) {
    if (plainPath(other.prefix) !== plainPath(prefix)) continue;
    if (other.prefix !== prefix)
      return `${prefix} and ${other.prefix} differ only in case, which many servers ignore: choose another prefix`;
    const twice = own === undefined ? other.methods : other.methods?.filter((method) => own.includes(method));
    if (twice === undefined || twice.length > 0)
      return `${prefix} is there twice${twice === undefined ? '' : ` for ${twice.join(', ')}`}: take one out, or give each its own methods`;
  }
  return null;
}
