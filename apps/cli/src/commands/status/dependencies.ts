/** The dependencies that `muster services` lists below the services. */
import type { CallTarget, ClusterDependencies } from '@muster/contracts';
import { aliasSentence, formatCalls, summaryOfHosts, targetStateOf } from '@muster/explain';
import { getJson, type Token } from '../../cluster-client/http-json.js';
import { layOutTable, wrap } from '../../terminal/layout.js';
import { printable } from '../../terminal/printable.js';
import type { Terminal } from '../../terminal/terminal.js';

const ANSWER_MS_MAX = 3000;

/** Empty if the cluster is older, or no coordinator answers. */
export async function readDependencies(url: string, token: Token): Promise<CallTarget[]> {
  const answer = await getJson(`${url}/cluster/dependencies`, ANSWER_MS_MAX, { token }).catch(() => null);
  const { dependencies } = Object(answer?.body) as Partial<ClusterDependencies>;
  return Array.isArray(dependencies) ? dependencies : [];
}

export function printDependencies(terminal: Terminal, all: readonly CallTarget[]): void {
  if (all.length === 0) return;
  const { dependencies = [], external = [] } = Object.groupBy(all, (one) =>
    one.externalOf ? 'external' : 'dependencies',
  );
  const { colours, columns } = terminal;
  const paint = { failing: colours.red, working: colours.green, idle: colours.dim, unobserved: colours.dim };
  const sums = Array.from(
    Map.groupBy(external, ({ externalOf = '' }) => externalOf),
    ([service, hosts]) => [...summaryOfHosts(hosts), printable(service), colours.dim('--json lists them')],
  );
  const [titles = '', ...lines] = layOutTable(
    [{ title: 'DEPENDENCY' }, { title: 'STATE' }, { title: 'CALLER' }, { title: 'CALLS' }],
    dependencies
      .map((one) => ({ ...one, state: targetStateOf(one) }))
      .flatMap(({ name, state, callers }) =>
        callers.map((one, at) => [
          ...(at === 0 ? [printable(name), paint[state](state)] : ['', '']),
          one.service,
          formatCalls(one),
        ]),
      )
      .concat(sums),
  );
  terminal.print('', colours.dim(titles), ...lines);
  const aliases = [...new Set(dependencies.map(aliasSentence))].filter(Boolean).join(' ');
  for (const text of [aliases, ...dependencies.map(({ reason }) => reason)])
    if (text !== '') terminal.print('', ...wrap(printable(text), columns ?? Infinity));
}
