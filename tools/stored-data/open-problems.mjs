/**
 * Plays the faults of `libs/cores/problems/testing/lasting-faults.ts` with the code of a past release, and keeps what
 * its leader has stored and sent. It also writes that release's file of baselines for a healthy service.
 *
 *   node_modules/.bin/node tools/stored-data/open-problems.mjs COMMIT
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { pastRelease } from '../past-release.mjs';

const TESTING = 'libs/cores/problems/testing';

const [commit] = process.argv.slice(2);
if (commit === undefined) throw new Error('name the commit of a release');
const release = await pastRelease(commit);
const work = mkdtempSync(join(tmpdir(), 'muster-open-problems-'));
try {
  const worlds = ['world', 'answering-world', 'pipeline-world'].map((name) => join(release, TESTING, `${name}.ts`));
  for (const path of [...worlds, join(TESTING, 'lasting-faults.ts')]) compile(path);
  writeFileSync(join(work, 'package.json'), '{ "type": "module" }');
  const { LASTING_FAULTS, playUntilUpgrade } = await import(pathToFileURL(join(work, 'lasting-faults.js')).href);

  const lines = Object.entries(LASTING_FAULTS).map(([name, create]) => {
    const fault = create();
    playUntilUpgrade(fault);
    const { nowUnixMs, sent, state, reports } = fault.world;
    const baselines = [...reports.baselines.stored(nowUnixMs)];
    return `${JSON.stringify(name)}: ${JSON.stringify({ nowUnixMs, sent, state, baselines })}`;
  });
  writeFileSync(`libs/cores/problems/testdata/open-in-${commit}.json`, `{\n${lines.join(',\n')}\n}\n`);

  const { world } = LASTING_FAULTS['a service that refuses all requests']();
  world.run(600, 5);
  const { BASELINES } = await import(
    pathToFileURL(join(release, 'apps/coordinator/dist/reports/baseline-file.js')).href
  );
  await BASELINES.write(
    `integration-tests/testdata/${commit}/baselines.gz`,
    world.reports.baselines.stored(world.nowUnixMs),
  );
} finally {
  rmSync(work, { recursive: true, force: true });
}

/** A build leaves out the worlds, so they are compiled here, against the built core of the release. */
function compile(path) {
  const core = pathToFileURL(join(release, 'libs/cores/problems/dist/index.js')).href;
  const code = stripTypeScriptTypes(readFileSync(path, 'utf8'), { mode: 'transform' });
  writeFileSync(join(work, `${basename(path, '.ts')}.js`), code.replace('../src/index.js', core));
}
