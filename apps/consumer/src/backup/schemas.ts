/** Schemas of the routes for backup and restore. The fields are explained at their types in `@muster/contracts`. */
import { z } from 'zod';
import { offsetsSchema } from '../sharding/schemas.js';

const positionsSchema = z.object({ logs: offsetsSchema, events: offsetsSchema });
const historySchema = z.looseObject({});

export const backupHeadSchema = z.object({ positions: positionsSchema, history: historySchema });

export const restoreTargetSchema = z.object({ database: z.string().nullable(), databases: z.array(z.string()) });

/** Items are validated one by one when they are stored, so that an invalid one does not stop its neighbours. */
const itemsSchema = z.object({ items: z.array(z.looseObject({ time: z.string() })).max(1000) });

/** Bodies of `POST /restore/NAME`. */
export const restoreBodies = {
  history: historySchema,
  logs: itemsSchema,
  events: itemsSchema,
  positions: positionsSchema,
};

export const importedSchema = z.object({
  stored: z.int(),
  duplicates: z.int(),
  rejected: z.array(z.string()),
});
