/** Sets the variables by which a program's OpenTelemetry exports to the wrapper's receiver. Pure. */

type Environment = Readonly<Record<string, string | undefined>>;

/** A signal's own endpoint would win over the general one. It is removed, since its form depends on the protocol. */
const ENDPOINT = /^OTEL_EXPORTER_OTLP_(?:(?:TRACES|METRICS|LOGS)_)?ENDPOINT$/;
/** These belong to a former backend. They would make some exporters speak TLS to the receiver. */
const TLS_SETTING =
  /^OTEL_EXPORTER_OTLP_(?:(?:TRACES|METRICS|LOGS|SPAN|METRIC)_)?(?:INSECURE|CERTIFICATE|CLIENT_CERTIFICATE|CLIENT_KEY)$/;
const PROXY = /^(?:https?|all|grpc)_proxy$/i;
/** By default, spans leave every 5 s, which is late for a window of 10 s. */
const BATCH_DELAY_MS = 1000;

const isSet = (value: string | undefined): value is string => value !== undefined && value.trim() !== '';

const hasAny = (env: Environment, pattern: RegExp): boolean =>
  Object.entries(env).some(([name, value]) => pattern.test(name) && isSet(value));

/** The protocol stays the user's choice, because only they know which exporter is installed. */
export function exportingTo(receiverUrl: string, service: string, env: Environment): Environment {
  // Some programs read `INSECURE` themselves, and speak TLS without it, whatever the scheme of the endpoint says.
  const mayAskForTls = (name: string): boolean => TLS_SETTING.test(name) && !/^true$/i.test(env[name] ?? '');
  const kept = Object.entries(env).filter(([name]) => !ENDPOINT.test(name) && !mayAskForTls(name));
  return {
    ...Object.fromEntries(kept),
    OTEL_EXPORTER_OTLP_ENDPOINT: receiverUrl,
    ...(!isSet(env['OTEL_BSP_SCHEDULE_DELAY']) && { OTEL_BSP_SCHEDULE_DELAY: String(BATCH_DELAY_MS) }),
    ...(needsName(env) && { OTEL_SERVICE_NAME: service }),
    ...(hasAny(env, PROXY) && proxyExceptions(new URL(receiverUrl).hostname, env)),
  };
}

/** A program may name itself in its own files. If it has a backend, that must go on knowing it by this name. */
function needsName(env: Environment): boolean {
  const isInAttributes = /(?:^|,)\s*service\.name\s*=/.test(env['OTEL_RESOURCE_ATTRIBUTES'] ?? '');
  return !isSet(env['OTEL_SERVICE_NAME']) && !isInAttributes && !hasAny(env, ENDPOINT);
}

/** Libraries differ in which spelling they prefer, so a new one repeats the exceptions of the other. */
function proxyExceptions(host: string, env: Environment): Environment {
  const withHost = (...lists: (string | undefined)[]): string => {
    const list = lists.find(isSet);
    if (list === undefined) return host;
    const isCovered = list.trim() === '*' || list.split(',').some((entry) => entry.trim() === host);
    return isCovered ? list : `${list},${host}`;
  };
  const { no_proxy: lower, NO_PROXY: upper, no_grpc_proxy: ofGrpc } = env;
  return {
    no_proxy: withHost(lower, upper),
    NO_PROXY: withHost(upper, lower),
    ...(ofGrpc !== undefined && { no_grpc_proxy: withHost(ofGrpc) }),
  };
}

/** Returns the variable that keeps the program from exporting spans by OTLP, or null if there is none. */
export function findObstacle(env: Environment): string | null {
  const valueOf = (name: string): string => env[name]?.trim().toLowerCase() ?? '';
  if (valueOf('OTEL_SDK_DISABLED') === 'true') return 'OTEL_SDK_DISABLED';
  if (valueOf('OTEL_TRACES_SAMPLER').endsWith('always_off')) return 'OTEL_TRACES_SAMPLER';
  const exporters = valueOf('OTEL_TRACES_EXPORTER');
  return exporters === '' || exporters.includes('otlp') ? null : 'OTEL_TRACES_EXPORTER';
}
