/** The dependencies that `muster services` lists below the services. */
import type { CallTarget } from '@muster/contracts';
import { aliasSentence, formatCalls, summaryOfHosts, targetStateOf } from '@muster/explain';
import { layOutTable, wrap } from '../../terminal/layout.js';
import { printable } from '../../terminal/printable.js';
import type { Terminal } from '../../terminal/terminal.js';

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
