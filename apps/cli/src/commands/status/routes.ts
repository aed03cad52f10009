/** `muster routes`: shows a gateway's routes and its request statistics per member. */
import { messageOf } from '@muster/base';
import { formatDuration } from '@muster/explain';
import { getJson } from '../../cluster-client/http-json.js';
import { withGateways } from '../../cluster-client/service-urls.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { layOutTable } from '../../terminal/layout.js';

const ANSWER_MS_MAX = 5_000;

type Tags = Readonly<Record<string, string>>;
interface Route {
  readonly prefix: string;
  readonly service: string;
  readonly path: string;
  readonly methods: readonly string[] | null;
  readonly allow: string;
  readonly from: string;
  readonly tags?: Tags;
  readonly split?: readonly { readonly tags: Tags; readonly weight: number }[];
}
interface Member {
  readonly nodeId: string;
  readonly service: string;
  readonly tier: string;
  readonly inflight: number;
  readonly latencyMs: number;
  readonly answered: number;
  /** Answers with 5xx. */
  readonly errors: number;
  readonly trouble?: string | null;
  readonly isThrottling?: boolean;
  readonly unreachable: number;
  readonly broken: number;
  readonly silent: number;
  readonly lastFault: { readonly text: string; readonly atUnixMs: number } | null;
}
interface Routes {
  readonly routes: readonly Route[];
  readonly members: readonly Member[];
}

export async function runRoutes(context: CliContext, options: ClusterOptions): Promise<ExitCode> {
  const { terminal } = context;
  const { routes, members } = await readRoutes(context, options);
  if (options.json) {
    terminal.print(JSON.stringify({ routes, members }, null, 2));
    return EXIT.ok;
  }
  const { dim, red, yellow } = terminal.colours;
  const print = ([titles = '', ...lines]: readonly string[]): void => {
    terminal.print(dim(titles));
    for (const line of lines) terminal.print(line);
  };
  print(
    layOutTable(
      ['PATH', 'SERVICE', 'AS', 'METHODS', 'FOR', 'FROM'].map((title) => ({ title })),
      routes.map(({ prefix, service, path, methods, allow, from, ...rule }) => [
        prefix,
        `${service}${formatTags(rule)}`,
        path,
        methods?.join(',') ?? 'all',
        allow,
        from,
      ]),
    ),
  );
  terminal.print();
  print(
    layOutTable(
      [
        { title: 'NODE' },
        { title: 'SERVICE' },
        { title: 'USE' },
        { title: 'NOW', align: 'right' },
        { title: 'LATENCY', align: 'right' },
        { title: 'ANSWERED', align: 'right' },
        { title: 'FAILED', align: 'right' },
        { title: 'LAST FAULT' },
      ],
      members.map((member) => {
        const failed = member.unreachable + member.broken + member.silent + member.errors;
        const trouble = member.trouble ?? (member.isThrottling === true ? 'answers 429' : null);
        const use = trouble ? `${member.tier} (${trouble})` : member.tier;
        const { lastFault } = member;
        return [
          member.nodeId,
          member.service,
          use === 'routable' ? use : yellow(use),
          String(member.inflight),
          `${member.latencyMs < 10 ? member.latencyMs.toFixed(1) : Math.round(member.latencyMs)} ms`,
          String(member.answered),
          failed === 0 ? '0' : red(String(failed)),
          lastFault === null
            ? ''
            : dim(`${formatDuration(context.nowUnixMs() - lastFault.atUnixMs)} ago: ${lastFault.text}`),
        ];
      }),
    ),
  );
  return EXIT.ok;
}

/** Reads the routes from the first address that is a gateway. */
async function readRoutes(context: CliContext, options: ClusterOptions): Promise<Routes> {
  const refusals: string[] = [];
  for await (const { url, token } of withGateways(urlsFor(context, options), tokenFor(context, options))) {
    try {
      const { status, body } = await getJson(`${url}/cluster/routes`, ANSWER_MS_MAX, { token });
      if (status === 200 && isRoutes(body)) return body;
      refusals.push(`${url}: answered ${status}${status === 404 ? ', it is not a gateway, or an older one' : ''}`);
    } catch (error) {
      refusals.push(`${url}: ${messageOf(error)}`);
    }
  }
  throw new CliError(
    EXIT.noCluster,
    ['no gateway answers.', ...refusals.map((line) => `  ${line}`), 'Name one: --url http://HOST:8080'].join('\n'),
  );
}

function isRoutes(body: unknown): body is Routes {
  const { routes, members } = (body ?? {}) as Partial<Routes>;
  return Array.isArray(routes) && Array.isArray(members);
}

/** ` (version=1 95 %, version=2 5 %)`; empty for a route to all members. */
function formatTags({ tags, split = [] }: Pick<Route, 'tags' | 'split'>): string {
  const format = (all: Tags): string =>
    Object.entries(all)
      .map(([name, value]) => `${name}=${value}`)
      .join(' ');
  const total = split.reduce((sum, { weight }) => sum + weight, 0);
  const groups = split.map((group) => `${format(group.tags)} ${Math.round((1000 * group.weight) / total) / 10} %`);
  const parts = [...(tags === undefined ? [] : [format(tags)]), ...groups];
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
}
