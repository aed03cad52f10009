/** Lists the kinds of series on which scripts are played. */
import { drawCalls } from './calls.js';
import { drawHops } from './hops.js';
import { drawQueue } from './queue.js';
import type { DrawSetting } from './stage.js';

export const STAGES: readonly DrawSetting[] = [drawHops, drawCalls, drawHops, drawQueue];
