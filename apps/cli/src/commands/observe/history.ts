/** `muster history`: availability, outages and changes over a period, or the members at a moment. */
import { messageOf } from '@muster/base';
import type { ErrorBody, MemberHistory, MembersAt, ServicesHistory } from '@muster/contracts';
import { plain } from '@muster/explain';
import { getJson } from '../../cluster-client/http-json.js';
import { withGateways } from '../../cluster-client/service-urls.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { historyLines, membersAtLines, servicesLines, STRIP_STEPS } from '../../terminal/history-view.js';

/** A gateway may wait for two consumers, one after the other. */
const ANSWER_MS_MAX = 20_000;

export interface HistoryFlags {
  readonly member?: boolean;
  readonly since?: string;
  readonly until?: string;
  readonly month?: { readonly from: string; readonly to: string };
  readonly at?: string;
  readonly last: number;
}
type HistoryOptions = ClusterOptions & HistoryFlags & { readonly name: string | undefined };

class NoHistory extends CliError {}

export async function runHistory(context: CliContext, options: HistoryOptions): Promise<ExitCode> {
  const { terminal } = context;
  const { name, at } = options;
  const show = <T>(answer: T, linesOf: (screen: typeof terminal, answer: T) => string[]): ExitCode => {
    terminal.print(...(options.json ? [JSON.stringify(answer, null, 2)] : linesOf(terminal, answer)));
    return EXIT.ok;
  };
  if (at !== undefined) return show(await readMoment(context, options, at), membersAtLines);
  if (name !== undefined) return show(await readNamed(context, options, name), historyLines);
  return show(await ask<ServicesHistory>(context, options, 'services', periodOf(options)), servicesLines);
}

async function readMoment(context: CliContext, options: HistoryOptions, at: string): Promise<MembersAt> {
  const answer = await ask<MembersAt>(context, options, 'at', { time: at });
  const { name, member = false } = options;
  if (name === undefined || !answer.isKnown) return answer;
  const members = answer.members.filter(({ nodeId, service }) => nodeId === name || (!member && service === name));
  if (members.length === 0)
    throw new CliError(EXIT.failed, `no service or member named '${name}' was there at that time`);
  return { ...answer, members };
}

async function readNamed(context: CliContext, options: HistoryOptions, name: string): Promise<MemberHistory> {
  const kinds = options.member === true ? ['member'] : ['service', 'member'];
  for (const kind of kinds) {
    try {
      return await ask(context, options, `${kind}s/${encodeURIComponent(name)}`, periodOf(options));
    } catch (error) {
      if (!(error instanceof NoHistory)) throw error;
    }
  }
  const hint = `\`${sameCluster(context.terminal.command, 'history', options)}\` lists the services`;
  throw new CliError(EXIT.failed, `no history is stored for a ${kinds.join(' or ')} named '${name}': ${hint}`);
}

function periodOf({ since, until, month, last, json }: HistoryOptions): Record<string, string> {
  return {
    ...(since === undefined ? {} : { from: since }),
    ...(until === undefined ? {} : { to: until }),
    ...month,
    steps: String(json ? 0 : STRIP_STEPS),
    limit: String(last),
  };
}

/** Asks the first address that is a gateway and reaches a consumer. */
async function ask<T>(
  context: CliContext,
  options: ClusterOptions,
  path: string,
  query: Record<string, string>,
): Promise<T> {
  const search = new URLSearchParams(query).toString();
  const faults: string[] = [];
  for await (const { url, token } of withGateways(urlsFor(context, options), tokenFor(context, options))) {
    const { status, body } = await getJson(`${url}/cluster/history/${path}?${search}`, ANSWER_MS_MAX, { token }).catch(
      (error: unknown) => ({ status: 0, body: { message: messageOf(error) } }),
    );
    if (status === 200) return body as T;
    const { code, message = `answered ${status}` } = (body ?? {}) as Partial<ErrorBody>;
    if (code === 'HISTORY_UNKNOWN') throw new NoHistory(EXIT.failed, plain(message));
    if (code === 'QUERY_INVALID') throw new CliError(EXIT.usage, withOptionNames(plain(message)));
    faults.push(`  ${url}: ${status === 404 ? 'it is not a gateway, or an older one' : plain(message)}`);
  }
  throw new CliError(EXIT.noCluster, ['the history cannot be read.', ...faults].join('\n'));
}

const OPTIONS: Readonly<Record<string, string>> = { from: 'the start', to: 'the end', time: '--at', limit: '--last' };
const withOptionNames = (message: string): string =>
  message.replaceAll(/\b(from|to|time|limit): is /g, (_, name: string) => `${OPTIONS[name]} is `);
