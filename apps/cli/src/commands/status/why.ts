/** `muster why`: shows the evidence behind a member's status, or the problems of a service. */
import type { ClusterLeases, LeaseView, Why } from '@muster/contracts';
import { upgradeWhy } from '@muster/upgrade/answers';
import { askFirst } from '../../cluster-client/cluster-client.js';
import { getJson, type JsonAnswer, type Token } from '../../cluster-client/http-json.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { explain } from '../../terminal/explanation.js';
import { unknownMember } from '../unknown-member.js';

const ANSWER_MS_MAX = 5_000;
const LEASES_MS_MAX = 2_000;
const EXPLAINED = Symbol('a service was explained');

export async function runWhy(
  context: CliContext,
  options: ClusterOptions & { readonly node: string },
): Promise<ExitCode> {
  const { terminal } = context;
  const token = tokenFor(context, options);
  const path = `/cluster/members/${encodeURIComponent(options.node)}/why`;
  let answeredBy = { url: '', proof: token as Token };
  let isUnknown = false;
  // Try coordinators first: they hold the evidence, and a gateway might not forward the request.
  const answer = await askFirst(
    urlsFor(context, options).toReversed(),
    (url, proof) => {
      answeredBy = { url, proof };
      return fromLeader(`${url}${path}`, proof);
    },
    {
      async unknownMember() {
        isUnknown = true;
        return 'no member has that name';
      },
      token,
    },
  ).catch(async (error: unknown) => {
    // A gateway knows the services by itself, so it explains one even while no coordinator has time to answer.
    const mayBeService = isUnknown || (error instanceof CliError && error.exitCode === EXIT.failed);
    if (mayBeService && (await (await import('./why-service.js')).explainService(context, options.node, options)))
      return EXPLAINED;
    throw isUnknown ? new CliError(EXIT.usage, await unknownMember(context, options.node, options)) : error;
  });
  if (answer === EXPLAINED) return EXIT.ok;
  if (!looksLikeWhy(answer))
    throw new CliError(
      EXIT.failed,
      `the answer to why ${options.node} is not from a coordinator: ${JSON.stringify(answer).slice(0, 200)}`,
    );
  if (options.json) terminal.print(JSON.stringify(answer, null, 2));
  else
    for (const line of explain(upgradeWhy(answer), {
      colours: terminal.colours,
      command: (args) => sameCluster(terminal.command, args, options),
      columns: terminal.columns,
      nowUnixMs: context.nowUnixMs(),
      leases: await leasesAt(answeredBy.url, answeredBy.proof),
    }))
      terminal.print(line);
  return EXIT.ok;
}

/** Prefers the leader's evidence, on which verdicts rest. Without a leader, takes that of the queried server. */
async function fromLeader(url: string, token: Token): Promise<JsonAnswer> {
  const answer = await getJson(`${url}?consistency=leader`, ANSWER_MS_MAX, { token });
  return answer.status === 503 ? getJson(url, ANSWER_MS_MAX, { token }) : answer;
}

/** Empty if they cannot be read: a cluster without coordinators has none. */
async function leasesAt(url: string, token: Token): Promise<readonly LeaseView[]> {
  const answer = await getJson(`${url}/cluster/leases`, LEASES_MS_MAX, { token }).catch(() => null);
  const leases = (answer?.body as Partial<ClusterLeases> | null | undefined)?.leases;
  return Array.isArray(leases) ? leases : [];
}

function looksLikeWhy(body: unknown): body is Why {
  if (typeof body !== 'object' || body === null) return false;
  const { nodeId, status, marks, damping, now } = body as Partial<Why>;
  return (
    typeof nodeId === 'string' &&
    typeof status === 'string' &&
    Array.isArray(marks) &&
    typeof damping === 'object' &&
    now !== undefined
  );
}
