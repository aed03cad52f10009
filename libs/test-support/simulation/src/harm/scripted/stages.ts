/** Lists the kinds of series on which scripts are played. */
import { drawHops } from './hops.js';
import type { DrawSetting } from './stage.js';

export const STAGES: readonly DrawSetting[] = [drawHops];
