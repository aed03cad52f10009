/** Schemas of the routes for backup and restore. The fields are explained at their types in `@muster/contracts`. */
import { z } from 'zod';

/** The next offset to read, by partition. */
export const offsetsSchema = z.record(z.string().regex(/^(0|[1-9]\d{0,5})$/), z.int().min(0));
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
