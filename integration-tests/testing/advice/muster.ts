import {
  formatAdoptCommand,
  formatForgetCommand,
  formatRemovePeerCommand,
  formatResolveCommand,
  formatWhyCommand,
} from '@muster/report-texts';
import { CoordinatorGroup, programOf, SECRET } from '@muster/test-cluster';
import { eventually } from '@muster/testing';
import { pasteIntoShell, stopAfterTest, type Suite } from './suite.js';

export const MUSTER: Suite = {
  title: 'muster explains and adopts a member, resolves a crash at start, and removes and forgets a lost one',
  commands: ['muster-why', 'muster-adopt', 'muster-forget', 'muster-resolve', 'muster-remove-peer'],
  async run(copy) {
    const group = stopAfterTest(await CoordinatorGroup.start({ count: 3, isApart: false }));
    const leader = await group.leader(60_000);
    const lost = group.seats.find((seat) => seat !== leader) ?? leader;
    const env = { PATH: process.env['PATH'], MUSTER_URL: leader.url, MUSTER_CLUSTER_SECRET: SECRET };
    const run = (command = ''): Promise<string> =>
      pasteIntoShell(`muster() { '${process.execPath}' '${programOf('cli')}' "$@"; }; ${command}`, env);

    const [why] = copy(formatWhyCommand(lost.nodeId));
    await eventually(
      'the member is explained',
      () => run(why),
      (output) => output.includes('HEALTHY'),
      60_000,
    );
    const crash = { nodeId: 'tax-1', service: 'tax', incarnation: 1, isAtStart: true, cause: 'exit', code: 1 };
    const headers = { 'content-type': 'application/json', authorization: `Bearer ${SECRET}` };
    await fetch(`${leader.url}/cluster/exits`, { method: 'POST', headers, body: JSON.stringify(crash) });
    const [resolve] = copy(formatResolveCommand('service/tax'));
    await eventually(
      'the crash is resolved',
      () => run(`${resolve} 2>&1 || true`),
      (output) => output.includes('is resolved'),
      60_000,
    );
    const beatIn = (nodeId: string, environment: string): Promise<Response> => {
      const body = JSON.stringify({ nodeId, service: 'shop', tags: { 'muster-environment': environment } });
      return fetch(`${leader.url}/cluster/beats`, { method: 'POST', headers, body });
    };
    await eventually(
      'the second environment is excluded',
      async () => {
        await beatIn('shop-1', 'prod');
        await beatIn('shop-2', 'eu-west');
        return run(`${copy(formatWhyCommand('shop-2'))[0]} 2>&1 || true`);
      },
      (output) => output.includes('names the environment eu-west'),
      60_000,
    );
    expect(await run(copy(formatAdoptCommand('shop-2'))[0])).toContain('eu-west');
    lost.kill();
    await eventually(
      'the member is down',
      () => run(why),
      (output) => output.includes('DOWN'),
      60_000,
    );
    expect(await run(copy(formatForgetCommand(lost.nodeId))[0])).toMatch(/forgotten/);
    // Without a terminal, the option takes the place of the reader's confirmation.
    const remove = `${copy(formatRemovePeerCommand(lost.nodeId))[0]} --yes`;
    expect(await run(remove)).toContain(`${lost.nodeId} is removed`);
  },
};
