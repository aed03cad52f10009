import { execFileSync } from 'node:child_process';
import { NODE, packedPreload } from '../../testing/preloaded.js';
import { testRows } from './compare.js';
import { ROWS, rowsOf } from './rows/index.js';
import { options } from './rows/options.js';
import { snapshots } from './rows/snapshots.js';

const preload = packedPreload();
const major = parseInt(execFileSync(NODE, ['-p', 'process.versions.node'], { encoding: 'utf8' }));

describe('the preload changes nothing', () => {
  testRows(rowsOf({ options: options(major), 'heap snapshots': snapshots }), { node: NODE, preload });
  testRows(ROWS, { node: NODE, preload });
});
