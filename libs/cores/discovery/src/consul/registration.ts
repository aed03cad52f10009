/**
 * Translates the bodies of Consul's agent API into those of `/cluster/registrations`, which checks their limits. Each
 * function throws `InvalidBody`. `caller` is the address of the client.
 */
import type { CheckRequest, RegistrationRequest } from '@muster/contracts';
import { hostPort } from '../instance.js';
import { Fields, InvalidBody } from './fields.js';
import { nodeIdOf, serviceNamed } from './names.js';

type CheckBody = Partial<CheckRequest>;
type ServiceBody = Omit<RegistrationRequest, 'checks'> & { readonly checks: CheckBody[] };

const SCRIPTS = ['Args', 'ScriptArgs', 'Script', 'Shell', 'DockerContainerID'];
const OTHER_KINDS = ['UDP', 'H2PING', 'AliasService', 'AliasNode', 'OSService'];
/** Consul's own defaults and least values. Milliseconds. */
const TIMEOUT_MS = { usual: 10_000, most: 60_000 };
const INTERVAL_MS_MIN = 1000;
const REMOVE_AFTER_MS_MIN = 60_000;
/** What fits into the tags of a member. The rest is only read back by Consul's API. */
const TAGS = { countMax: 32, nameMax: 64, valueMax: 256 };
const NAME_LENGTH_MAX = 64;
const NOTE_LENGTH_MAX = 256;
/** At a client's own agent, these mean the client's machine. */
const OWN_MACHINE = /^(?:localhost|127(?:\.\d+){3}|0\.0\.0\.0|\[?::1?\]?)$/i;

export function readService(json: unknown, caller: string): ServiceBody {
  const fields = new Fields(json, 'the body');
  const name = fields.text('Name');
  if (name === undefined) throw new InvalidBody('Name is missing: say which service this is');
  if (fields.raw('Kind') !== undefined) throw new InvalidBody('Kind is set: Muster has no service mesh');
  const id = fields.text('ID') ?? name;
  const host = hostOf(fields.text('Address') ?? 'localhost', caller);
  const [port, tags, meta] = [fields.whole('Port'), fields.texts('Tags'), fields.textMap('Meta')];
  const written = [fields.raw('Check') ?? [], fields.list('Checks')].flat().map((one) => new Fields(one, 'a check'));
  const checks = written.filter((check) => !isEmpty(check));
  const removals = checks.flatMap((check) => check.durationMs('DeregisterCriticalServiceAfter') ?? []);
  const scheme = meta['secure'] === 'true' || meta['scheme'] === 'https' ? 'https' : 'http';
  return {
    nodeId: nodeIdOf(id, host),
    service: serviceNamed(name),
    ...(port > 0 && { address: `${scheme}://${hostPort({ host, port })}` }),
    zone: meta['zone']?.slice(0, NAME_LENGTH_MAX) || 'default',
    tags: tagsOf(tags, meta),
    checks: checks.map((check, at) => ({
      ...checkOf(check, caller),
      id: check.text('CheckID') ?? `service:${id}${checks.length > 1 ? `:${at + 1}` : ''}`,
    })),
    ...(removals.length > 0 && { removeAfterMs: Math.max(REMOVE_AFTER_MS_MIN, Math.min(...removals)) }),
    consul: { id, name, host, port, tags, meta, caller },
  };
}

/** The body of `check/register`. */
export function readCheck(json: unknown, caller: string): { readonly id: string; readonly add: CheckBody } {
  const fields = new Fields(json, 'the body');
  const serviceId = fields.text('ServiceID');
  const id = fields.text('ID') ?? fields.text('CheckID') ?? fields.text('Name');
  if (id === undefined) throw new InvalidBody('Name is missing: give the check one');
  if (serviceId === undefined)
    throw new InvalidBody('ServiceID is missing: in Muster every check belongs to a service');
  return { id: serviceId, add: { ...checkOf(fields, caller), id } };
}

const STATUSES = { passing: 'passing', warning: 'warning', critical: 'failing' } as const;

/** The body of `check/update`. */
export function readReport(json: unknown): { readonly status: string; readonly note: string } {
  const fields = new Fields(json, 'the body');
  const status = fields.text('Status') ?? '';
  if (!Object.hasOwn(STATUSES, status)) throw new InvalidBody('Status must be passing, warning or critical');
  return {
    status: STATUSES[status as keyof typeof STATUSES],
    note: (fields.text('Output') ?? '').slice(0, NOTE_LENGTH_MAX),
  };
}

const isEmpty = (check: Fields): boolean =>
  ['HTTP', 'TCP', 'GRPC', 'TTL', ...SCRIPTS, ...OTHER_KINDS].every((name) => check.raw(name) === undefined);

function checkOf(fields: Fields, caller: string): CheckBody {
  const script = SCRIPTS.find((name) => fields.raw(name) !== undefined);
  if (script !== undefined)
    throw new InvalidBody(`${script} is set, and Muster runs no scripts: check by HTTP, TCP, GRPC or TTL`);
  const name = fields.text('Name')?.slice(0, NAME_LENGTH_MAX);
  const url = urlOf(fields, caller);
  const ttlMs = fields.durationMs('TTL');
  if (url === undefined && ttlMs !== undefined)
    return { name, ttlMs: Math.max(INTERVAL_MS_MIN, ttlMs), isPassing: fields.text('Status') === 'passing' };
  if (url === undefined) throw new InvalidBody('a check needs one of HTTP, TCP, GRPC and TTL');
  const intervalMs = fields.durationMs('Interval');
  if (intervalMs === undefined) throw new InvalidBody('Interval is missing: give the check one, such as 10s');
  const method = fields.text('Method')?.toUpperCase() ?? 'GET';
  if ((method !== 'GET' && method !== 'HEAD') || fields.raw('Body') !== undefined)
    throw new InvalidBody('a check must change nothing: use the Method GET or HEAD, without a Body');
  return {
    name,
    url,
    intervalMs: Math.max(INTERVAL_MS_MIN, intervalMs),
    timeoutMs: Math.min(TIMEOUT_MS.most, fields.durationMs('Timeout') ?? TIMEOUT_MS.usual),
    method,
    headers: fields.textMap('Header'),
    verifyTls: !fields.flag('TLSSkipVerify'),
    passesMin: Math.max(1, fields.whole('SuccessBeforePassing')),
    failuresMin: Math.max(1, fields.whole('FailuresBeforeCritical')),
  };
}

function urlOf(fields: Fields, caller: string): string | undefined {
  const [http, tcp, grpc] = [fields.text('HTTP'), fields.text('TCP'), fields.text('GRPC')];
  const secure = fields.flag('GRPCUseTLS') ? 's' : '';
  const url = http ?? (tcp === undefined ? grpc && `grpc${secure}://${grpc}` : `tcp://${tcp}`);
  return url?.replace(/^(\w+:\/\/(?:[^/@]*@)?)(\[[^\]]*\]|[^:/?#]*)/, (_, before: string, written: string) => {
    const host = hostOf(written || 'localhost', caller);
    return before + (host.includes(':') ? `[${host}]` : host);
  });
}

const hostOf = (written: string, caller: string): string =>
  OWN_MACHINE.test(written) && !isOtherLoopback(written, caller) ? caller : written.replace(/^\[(.*)\]$/, '$1');

/** On the gateway's own machine, a loopback address is meant as it is written. */
const isOtherLoopback = (written: string, caller: string): boolean =>
  written.startsWith('127.') && (caller.startsWith('127.') || caller === '::1');

/** `name=value` in `Tags`, and the entries of `Meta`, which take precedence. */
function tagsOf(tags: readonly string[], meta: Readonly<Record<string, string>>): Record<string, string> {
  const pairs = tags.map((tag) => [tag.split('=', 1)[0] ?? '', tag.replace(/^[^=]*=?/, '')] as const);
  const fitting = [...new Map([...pairs, ...Object.entries(meta)])].filter(
    ([name, value]) =>
      name !== '' && name !== '__proto__' && name.length <= TAGS.nameMax && value.length <= TAGS.valueMax,
  );
  return Object.fromEntries(fitting.slice(0, TAGS.countMax));
}
