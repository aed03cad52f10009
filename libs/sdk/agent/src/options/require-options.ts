/** Validates the options at run time, because callers may be untyped and values may come from the environment. */
import { inspect } from 'node:util';
import { unknownHooksWarning } from '../hooks/disabled.js';
import { type AgentOptions, kafkaOf } from './options.js';

type Fields = Readonly<Partial<Record<string, unknown>>>;
type Rule = readonly [fits: (value: unknown) => boolean, remedy: string];

const EXAMPLE = "['http://10.0.0.1:8081', 'http://10.0.0.2:8081', 'http://10.0.0.3:8081']";

const isText = (value: unknown): boolean => typeof value === 'string';
const isFunction = (value: unknown): boolean => typeof value === 'function';
const isTextOrFunction = (value: unknown): boolean => isText(value) || isFunction(value);
const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const hasMethod = (value: unknown, name: string): boolean => isFunction((Object(value) as Fields)[name]);

const RULES: Readonly<Record<keyof AgentOptions, Rule>> = {
  // Any value of `enabled` is accepted, because programs pass whole configurations, in which this key may hold
  // anything.
  enabled: [() => true, 'give it true or false'],
  rpcUrl: [
    (value) => isText(value) && /^\w+:\/\/[^/]+:\d+$/.test(value as string) && URL.canParse(value as string),
    "write it as 'tcp://10.0.0.7:3001'",
  ],
  terminus: [isFunction, 'give it the class of the health controller'],
  countRequests: [(value) => typeof value === 'boolean', 'give it true or false'],
  countCalls: [
    (value) => typeof value === 'boolean' || isFunction(value),
    'give it true, false, or a function that chooses targets',
  ],
  readiness: [(value) => typeof value === 'boolean', 'give it true or false'],
  errorMessages: [(value) => typeof value === 'boolean', 'give it true or false'],
  service: [isText, "say what this node serves, such as 'billing'"],
  coordinators: [
    (value) => Array.isArray(value) || isFunction(value),
    `list the addresses of all of them, such as ${EXAMPLE}, or set url to the address of a gateway`,
  ],
  // A whole configuration that is passed in may have a setting of this name, so it is checked only when it is used.
  url: [() => true, "write it as 'https://muster.example.com'"],
  nodeId: [isText, "give it a string, such as 'billing-1'"],
  zone: [isText, "give it a string, such as 'zone-a'"],
  tags: [isFields, "give it an object of strings, such as { version: '1.4' }"],
  resources: [isFields, 'write it as { cores: 2, memoryBytes: 2 ** 30 }'],
  httpUrl: [isTextOrFunction, "give it a string such as 'http://10.0.0.7:9000', or a function that returns one"],
  bus: [(value) => hasMethod(value, 'publish'), 'give it a MessageBus, or leave it out'],
  token: [isTextOrFunction, 'give it a string, or a function that returns one'],
  tls: [isFields, "write it as { caFile: '/etc/muster/ca.crt' }"],
  heartbeat: [isFields, 'write it as { intervalMs: 1000 }'],
  probe: [(value) => value === false || isFields(value), "write it as { host: '0.0.0.0' }, or false"],
  worker: [(value) => typeof value === 'boolean', 'give it true or false'],
  vitalsOf: [(value) => value === false || Number.isInteger(value), 'give it a pid, or false'],
  // A whole configuration that is passed in may have a setting of this name.
  runtime: [() => true, "write it as { name: 'python' }"],
  watchConsumers: [
    (value) => typeof value === 'boolean' || isFields(value),
    "give it true, or options such as { remedy: 'exit' }",
  ],
  metrics: [(value) => hasMethod(value, 'registerMetric'), 'give it a Registry of prom-client'],
  logger: [
    (value) => value === false || hasMethod(value, 'warn'),
    "give it a logger such as pino() or Nest's new Logger('muster'), or false",
  ],
  knownIncarnation: [isFunction, 'give it a function'],
  onIncarnation: [isFunction, 'give it a function'],
  onDrain: [isFunction, 'give it a function'],
};
/** These options of a client cause no warning, because one object may configure both an agent and a client. */
const OF_A_CLIENT = new Set(['timeoutMs', 'waitMs']);
/** Error messages never show the values of these options, because they may hold secrets. */
const SECRET = new Set(['token', 'tls', 'bus']);

/**
 * Throws for an invalid or misspelt option. Other unknown names are allowed, because programs pass whole
 * configurations.
 */
export function requireOptions(options: unknown): asserts options is AgentOptions {
  if (!isFields(options)) throw new Error(`an agent needs options: { service: 'billing', coordinators: ${EXAMPLE} }`);
  for (const [name, [fits, remedy]] of Object.entries(RULES)) {
    const value = options[name];
    const misspelt =
      name in options || name === 'url' ? undefined : Object.keys(options).find((key) => stemOf(key) === stemOf(name));
    if (misspelt !== undefined) throw new Error(`the agent has no option ${misspelt}: write ${name}`);
    const isRequired = name === 'service' || (name === 'coordinators' && !isText(options['url']));
    const isLeftOut = value === undefined && !isRequired;
    if (!isLeftOut && !fits(value)) throw new Error(`${name} is ${describe(name, value)}: ${remedy}`);
  }
  const port = isFields(options['probe']) ? (options['probe']['port'] ?? 0) : 0;
  if (typeof port !== 'number' || !Number.isInteger(port) || port < 0 || port > 65_535)
    throw new Error(`probe.port is ${describe('port', port)}: give it a whole number from 1 to 65535, or 0 for any`);
}

export function requireDestination(options: AgentOptions): void {
  if (
    (options.bus ?? kafkaOf(options)) === null &&
    typeof options.coordinators !== 'function' &&
    options.coordinators?.length === 0
  )
    throw new Error(
      'an agent needs a bus or at least one coordinator: list them in the option coordinators (setting cluster.coordinators)',
    );
}

/** Returns warnings about options that are valid, but probably unintended. */
export function warningsAbout(options: AgentOptions): string[] {
  const unknown = Object.keys(options).filter((name) => !Object.hasOwn(RULES, name) && !OF_A_CLIENT.has(name));
  const warnings =
    unknown.length === 0 ? [] : [`the agent ignores options that it does not have: ${unknown.join(', ')}`];
  if (!options.httpUrl && !options.rpcUrl && options.probe !== false && options.probe?.host === undefined)
    warnings.push(
      "this node cannot be probed, so a crash is noticed late: set httpUrl, or probe: { host: '<its address>' }; probe: false accepts that",
    );
  return warnings.concat(unknownHooksWarning() ?? []);
}

const stemOf = (name: string): string => name.toLowerCase().replaceAll(/[-_]|s$/g, '');

function describe(name: string, value: unknown): string {
  if (typeof value === 'object' && value !== null) return `of type ${value.constructor?.name ?? 'Object'}`;
  if (SECRET.has(name) && value !== null) return `of type ${typeof value}`;
  return inspect(value, { breakLength: Number.POSITIVE_INFINITY, maxStringLength: 200 });
}
