import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { refuseLockOut } from './lock-out.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-lock-out-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Starts on the same data with each of the settings. Null is a start of a release that records no mode. */
function lastStartOf(host: string, ...starts: ({ open?: boolean; rolesFile?: string } | null)[]): string {
  const modeFile = join(mkdtempSync(join(folder, 'data-')), 'node', 'access');
  try {
    for (const [at, access] of starts.entries())
      if (access !== null) refuseLockOut({ access, http: { host } }, { modeFile, hasRun: at > 0 });
    return 'starts';
  } catch (error) {
    return (error as Error).message;
  }
}

test.each([[[null, {}]], [[{ open: true }, {}]], [[{ rolesFile: 'roles' }, {}]], [[{}, { open: true }, {}]]])(
  'the starts %j end with a refusal that names the step, unless the service listens on loopback',
  (starts) => {
    expect(lastStartOf('::', ...starts)).toContain('MUSTER_ACCESS_OPEN');
    expect(lastStartOf('127.0.0.1', ...starts)).toBe('starts');
  },
);

test.each([[[{}, {}]], [[null, { open: true }]], [[null, { rolesFile: 'roles' }]], [[null, { open: false }, {}]]])(
  'the starts %j lock nobody out unasked',
  (starts) => expect(lastStartOf('::', ...starts)).toBe('starts'),
);
