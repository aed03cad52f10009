import { NODE, packedPreload } from '../../testing/preloaded.js';
import { testRows } from './compare.js';
import { ROWS } from './rows/index.js';

const preload = packedPreload();

describe('the preload changes nothing', () => {
  testRows(ROWS, { node: NODE, preload });
});
