import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { programsAt } from './programs.js';

test('compiled programs lie each in the folder of its app', () => {
  const { pathOf, nodeArgs } = programsAt('file:///w/apps/cli/dist/local-cluster/programs.js');
  expect(pathOf('cli')).toBe('/w/apps/cli/dist/main.js');
  expect(pathOf('gateway')).toBe('/w/apps/gateway/dist/main.js');
  expect(nodeArgs).toEqual(['--enable-source-maps', '--require', '/w/apps/cli/dist/parent-guard.js']);
});

test('bundled programs lie side by side', () => {
  const folder = mkdtempSync(join(tmpdir(), 'muster-spec-'));
  try {
    writeFileSync(join(folder, 'coordinator.js'), '');
    const { pathOf, nodeArgs } = programsAt(pathToFileURL(join(folder, 'up-abc.js')).href);
    expect(pathOf('cli')).toBe(join(folder, 'muster.js'));
    expect(pathOf('gateway')).toBe(join(folder, 'gateway.js'));
    expect(nodeArgs).toEqual(['--require', join(folder, 'parent-guard.js')]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
