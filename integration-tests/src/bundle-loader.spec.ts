/** The loader of bundles, with a chunk that the test writes. */
import { execFileSync } from 'node:child_process';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, scratchFolder } from '@muster/test-cluster';

const CHUNK = `(function (exports, require) {
  const isLoaded = () => process.moduleLoadList.includes('NativeModule https');
  const https = require('node:https');
  const seen = { atImport: isLoaded(), port: https.globalAgent.defaultPort, atUse: isLoaded() };
  console.log(JSON.stringify({ ...seen, copied: typeof { ...https }.request }));
})`;

test('HTTPS is loaded at its first use, and can be copied as `import()` does it', () => {
  const folder = scratchFolder('loader');
  try {
    cpSync(join(ROOT, 'tools', 'bundle', 'runtime'), folder, { recursive: true });
    writeFileSync(join(folder, 'chunk.js'), CHUNK);
    writeFileSync(join(folder, 'main.cjs'), "require('./load.cjs')('main', './chunk.js');");
    const printed = execFileSync(process.execPath, [join(folder, 'main.cjs')], { encoding: 'utf8' });
    expect(JSON.parse(printed)).toEqual({ atImport: false, port: 443, atUse: true, copied: 'function' });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
