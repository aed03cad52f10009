/** `muster ack`, `expect`, `maintenance` and `unsilence`. */
import type { CallTarget, ClusterProblems, Silence, SilenceResult } from '@muster/contracts';
import {
  capital,
  describeAcknowledgement,
  describeOverlap,
  describeSentAlerts,
  formatNames,
  formatSeconds,
  hasKey,
  listReceiverNames,
  plain,
} from '@muster/explain';
import { readStatus } from '../../cluster-client/cluster-client.js';
import { readDependencies } from '../../cluster-client/dependencies-client.js';
import { postAction } from '../../cluster-client/post-action.js';
import { readProblems } from '../../cluster-client/problems-client.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor, userOf } from '../../options/credentials.js';
import { wrap } from '../../terminal/layout.js';
import { formatZonedMoment } from '../../terminal/machine-zone.js';
import { quoted } from '../../terminal/quoted.js';
import { formatAuthor, formatSubject, formatTerm } from '../../terminal/silence-view.js';
import { chooseZone } from './maintenance-times.js';
import { nameIn } from './mute-key.js';
import { requestOf, type Typed } from './silence-request.js';

/** The clock of the leader may be ahead of this machine's, so a start within this time counts as now. */
const CLOCK_SKEW_MS = 30_000;

export async function runSilence(context: CliContext, options: ClusterOptions, typed: Typed): Promise<ExitCode> {
  const known = await readKnown(context, options);
  const result = await post(context, options, 'silence', requestOf(typed, known, context.nowUnixMs()));
  const { silence, notifiedReceivers = [] } = result;
  const nowUnixMs = context.nowUnixMs();
  const zone = chooseZone(typed, nowUnixMs);
  // A problem that has reached no receiver yet will be sent with its acknowledgement.
  const receivers = notifiedReceivers.length > 0 ? notifiedReceivers : listReceiverNames(known);
  return print(context, options, result, [
    `${capital(silence.kind)}: ${formatSubject(silence)}, ${formatTerm(silence, nowUnixMs, zone)}.`,
    ...describeDelay(silence, nowUnixMs),
    ...describeOverlap(result, (unixMs) => formatZonedMoment(unixMs, zone)),
    ...(silence.kind === 'acknowledged'
      ? describeAcknowledgement(receivers)
      : [effectOf(result, known), ...describeSentAlerts(notifiedReceivers)]),
    ...(silence.kind === 'maintenance' ? await doubtsAbout(context, options, silence.key) : []),
    `\`${sameCluster(context.terminal.command, `unsilence ${silence.id}`, options)}\` ends ${result.overlapping ? 'only this one' : 'it'}.`,
  ]);
}

/** A start that was misread as tomorrow must stand out, because until then everything is sent. */
function describeDelay({ window, schedule }: Silence, nowUnixMs: number): string[] {
  if (window === undefined || schedule !== undefined) return [];
  const delayMs = window.fromUnixMs - nowUnixMs;
  return delayMs < CLOCK_SKEW_MS ? [] : [`It begins in ${formatSeconds(delayMs)}, and silences nothing until then.`];
}

export async function runUnsilence(
  context: CliContext,
  options: ClusterOptions,
  given: string,
  isForAll = false,
): Promise<ExitCode> {
  const { silences, mutes } = await readKnown(context, options);
  const isNamed = (key: string | undefined): boolean => key !== undefined && [key, nameIn(key)].includes(given);
  const named = silences?.filter(
    ({ id, key, hosts, aliases = [] }) => id === given || hosts === given || [key, ...aliases].some(isNamed),
  );
  const isMuted = mutes.some(({ key }) => isNamed(key));
  if (named?.length === 0 && isMuted)
    return (await import('./mute.js')).runMute(context, { ...options, key: given, forMs: 0, reason: '' });
  const isChosen = named === undefined || named.length === 1 || (isForAll && named.length > 1);
  if (!isChosen) throw askForId(context, options, given, named);
  const results: SilenceResult[] = [];
  for (const { id } of named ?? [{ id: given }]) results.push(await post(context, options, 'unsilence', { id }));
  const stillOpen = [...new Set(results.flatMap(({ keys }) => keys))];
  return print(context, options, isForAll ? results : results[0], [
    ...results.map(
      ({ silence }) => `Ended the silence ${plain(silence.id)} (${silence.kind}) of ${formatSubject(silence)}.`,
    ),
    ...results.slice(-1).flatMap((last) => describeOverlap(last, formatZonedMoment)),
    ...(isMuted
      ? [
          `${given} is still muted: \`${sameCluster(context.terminal.command, `unmute ${quoted(given)}`, options)}\` ends that.`,
        ]
      : []),
    ...(stillOpen.length === 0 ? [] : [`Still open: ${formatNames(stillOpen)}.`]),
  ]);
}

function askForId(context: CliContext, options: ClusterOptions, given: string, named: readonly Silence[]): CliError {
  const list = sameCluster(context.terminal.command, 'silences', options);
  if (named.length === 0)
    return new CliError(EXIT.usage, `'${plain(given)}' names no silences: \`${list}\` shows their ids`);
  const choices = named.map((silence) => {
    const term = formatTerm(silence, context.nowUnixMs());
    return `\n  ${plain(silence.id)}  ${plain(`${silence.kind} ${formatAuthor(silence)}, ${term}`)}`;
  });
  return new CliError(
    EXIT.usage,
    `'${plain(given)}' names ${named.length} silences. Give the id of one, or add --all:${choices.join('')}`,
  );
}

function effectOf({ silence: { kind, key }, keys }: SilenceResult, { problems }: ClusterProblems): string {
  if (kind === 'maintenance') return 'What it causes is sent only if it is still broken afterwards.';
  if (keys.length > 0)
    return key
      ? `This silences ${key}. It is sent again if it has another symptom, or gets worse.`
      : `This silences ${formatNames(keys)}.`;
  if (key === undefined) return 'No open warning matches it now. Critical problems of these hosts are still sent.';
  return problems.some((one) => one.key === key)
    ? `${key} is still sent, for its other symptoms.`
    : 'It is not open now.';
}

/** A mistyped name would silence nothing. It is not refused, because the service may join later. */
async function doubtsAbout(context: CliContext, options: ClusterOptions, key = ''): Promise<string[]> {
  if (!/^(?:service|dependency)\//.test(key)) return [];
  const [name, token] = [nameIn(key), tokenFor(context, options)];
  const read = await readStatus(urlsFor(context, options), token).catch(() => null);
  if (read === null) return [];
  const { dependencies, jobServices } = await readDependencies(read.url, token);
  if (key.startsWith('dependency/')) return doubtsAboutAddress(key, dependencies);
  if (jobServices.some((service) => service.name === name)) return [];
  if (Object.values(read.status.membership).some(({ service }) => service === name)) return [];
  return [`But no service is called '${name}' now: check the name. A dependency needs its port, as in db:5432.`];
}

function doubtsAboutAddress(key: string, known: readonly CallTarget[]): string[] {
  if (known.length === 0 || known.some((one) => hasKey(one, key))) return [];
  const names = formatNames(
    known.map((one) => nameIn(one.key)),
    10,
  );
  return [`But no service calls '${nameIn(key)}' now: check the address. They call ${names}.`];
}

const readKnown = (context: CliContext, options: ClusterOptions): Promise<ClusterProblems> =>
  readProblems(urlsFor(context, options).toReversed(), tokenFor(context, options));

async function post(context: CliContext, options: ClusterOptions, route: string, body: object): Promise<SilenceResult> {
  const [urls, token] = [urlsFor(context, options), tokenFor(context, options)];
  const answer = await postAction(urls, `/cluster/problems/${route}`, { ...body, by: userOf(context) }, { token });
  if ((answer as Partial<SilenceResult> | null)?.silence !== undefined) return answer as SilenceResult;
  throw new CliError(EXIT.failed, 'unexpected response, not from a coordinator: check --url');
}

function print({ terminal }: CliContext, { json }: ClusterOptions, result: unknown, lines: string[]): ExitCode {
  if (json) terminal.print(JSON.stringify(result, null, 2));
  else terminal.print(...lines.flatMap((line) => wrap(plain(line), terminal.columns ?? Infinity)));
  return EXIT.ok;
}
