/** A sequence of faults, repairs and other events. It is plain data, so that a shrunk one can be kept as a test. */

export const ROUTES = { checkout: 'POST /checkout', search: 'GET /search' } as const;
export type Route = keyof typeof ROUTES;

export const DATABASE_CONDITIONS = ['stopped', 'read-only', 'full-disk', 'refused-login', 'frozen', 'slow'] as const;
export type DatabaseCondition = (typeof DATABASE_CONDITIONS)[number];

export const RECEIVER_NAMES = ['webhook', 'oncall/webhook', 'pagerduty', 'alertmanager'] as const;
export type ReceiverName = (typeof RECEIVER_NAMES)[number];

/** Each `share` is one of the requests to that route, on the members that have the bug. */
export type Fault =
  | { readonly kind: 'crash'; readonly count: number }
  | { readonly kind: 'bug'; readonly route: Route; readonly place: string; readonly share: number }
  /** A version with a bug in every route replaces half of the members. */
  | { readonly kind: 'bad-version'; readonly share: number }
  | { readonly kind: 'slow-route'; readonly route: Route; readonly ms: number }
  | { readonly kind: 'refusal'; readonly status: number }
  | { readonly kind: 'database'; readonly condition: DatabaseCondition }
  | { readonly kind: 'consumers'; readonly condition: 'stuck' | 'lagging' }
  | { readonly kind: 'job'; readonly canMove: boolean };

/** A part has one fault at a time. A further one replaces it, which is also how a partial repair is written. */
export type Part = Route | 'members' | 'version' | 'access' | 'database' | 'consumers' | 'job';

export type Action =
  | Fault
  | { readonly kind: 'repair'; readonly part: Part }
  /** A rolling update that only moves the lines of the code. */
  | { readonly kind: 'release' }
  /** The shop begins to call its database by the name that billing uses. */
  | { readonly kind: 'second-name' }
  /** These two apply to the worst open problem, and do nothing if there is none. */
  | { readonly kind: 'ack' | 'expect' }
  | { readonly kind: 'maintenance' | 'mute'; readonly part: Part; readonly seconds: number }
  /** With `lose-answers`, the messages arrive. */
  | { readonly kind: 'refuse-messages' | 'lose-answers'; readonly receiver: ReceiverName; readonly seconds: number }
  | { readonly kind: 'election' };

/** `thenSeconds`: the time until the next step, or until the end. */
export type Step = Action & { readonly thenSeconds: number };

export interface Scene {
  readonly memberCount: number;
  /** The requests to each of the shop's two routes. */
  readonly perSecond: number;
  /** The share of requests that always fail, with an error of their own. */
  readonly usualShare: number;
}

export interface Sequence extends Scene {
  /** Decides which single requests fail. */
  readonly seed: number;
  /** Members report and the leader evaluates each second, as in production. Otherwise they do so less often, for speed. */
  readonly isEverySecond: boolean;
  readonly steps: readonly Step[];
}

const FAULT_KINDS: ReadonlySet<string> = new Set<Fault['kind']>([
  'crash',
  'bug',
  'bad-version',
  'slow-route',
  'refusal',
  'database',
  'consumers',
  'job',
]);

export const isFault = (action: Action): action is Fault => FAULT_KINDS.has(action.kind);

export function findPart(fault: Fault): Part {
  switch (fault.kind) {
    case 'crash':
      return 'members';
    case 'bug':
    case 'slow-route':
      return fault.route;
    case 'bad-version':
      return 'version';
    case 'refusal':
      return 'access';
    case 'database':
    case 'consumers':
    case 'job':
      return fault.kind;
  }
}

/** Two faults have the same name if they call for the same repair, whatever their size. */
export function nameFault(fault: Fault): string {
  switch (fault.kind) {
    case 'bug':
      return `bug in ${fault.place} of ${fault.route}`;
    case 'slow-route':
      return `slow ${fault.route}`;
    case 'database':
    case 'consumers':
      return `${fault.kind} ${fault.condition}`;
    case 'crash':
    case 'bad-version':
    case 'refusal':
    case 'job':
      return fault.kind;
  }
}

/** Comparable only among faults with the same name. */
export function measureFault(fault: Fault): number {
  if ('share' in fault) return fault.share;
  if (fault.kind === 'crash') return fault.count;
  if (fault.kind === 'job') return Number(!fault.canMove);
  return fault.kind === 'slow-route' ? fault.ms : 1;
}

export const DATABASE_KEY = 'dependency/db:5432';
export const SHOP_KEY = 'service/shop';
export const BILLING_KEY = 'service/billing';
const KEYS: Partial<Record<Part, string>> = {
  database: DATABASE_KEY,
  consumers: 'group/invoices',
  job: 'job/billing/reminders',
};

export const findKey = (part: Part): string => KEYS[part] ?? SHOP_KEY;

/** There is one database, so its problem is the same under either name. */
export const unifyKey = (key: string): string => (key.startsWith('dependency/') ? DATABASE_KEY : key);
