/** What a tool that compares no hooks, such as Argo CD, sees of the chart's tokens. */
import { output } from '@muster/test-cluster';
import { parse } from 'yaml';
import { repositoryFile } from './repository.js';

async function renderWithoutHooks(...settings: string[]): Promise<string[]> {
  const values = settings.flatMap((setting) => ['--set', setting]);
  const chart = repositoryFile('kubernetes/chart');
  return (await output('helm', ['template', 'muster', chart, '--no-hooks', ...values])).split(/^---$/m);
}

test.each(['agent=null', 'agent=viewer', 'billing=agent'])(
  'the change %s shows, and replaces no pod',
  async (change) => {
    const [before, after] = await Promise.all([renderWithoutHooks(), renderWithoutHooks(`secrets.tokens.${change}`)]);
    const changed = after.filter((document) => !before.includes(document)).map((document) => parse(document));
    expect(changed).toMatchObject([{ kind: 'ConfigMap', metadata: { name: 'muster-tokens' } }]);
  },
);
