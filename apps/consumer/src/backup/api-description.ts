/** The routes of backup and restore for `/docs`. */
import { answerOf } from '@muster/contracts';
import type { ApiDocument } from '@muster/service-host';
import { z } from 'zod';
import { backupHeadSchema, importedSchema, restoreBodies, restoreTargetSchema } from './schemas.js';

const operation = (operationId: string, summary: string, answer: z.ZodType): object => ({
  operationId,
  summary,
  responses: {
    200: answerOf('done', answer),
    401: { description: 'A token is required.' },
    403: {
      description: 'The token lacks the role, or the consumer has no tokens and the caller is on another machine.',
    },
    503: { description: 'The database is unavailable.' },
  },
});

export function describeBackup(paths: ApiDocument['paths']): void {
  const post = (name: keyof typeof restoreBodies, operationId: string, summary: string, answer: z.ZodType): void => {
    const requestBody = { ...answerOf('A piece of a backup.', restoreBodies[name]), required: true };
    paths[`/restore/${name}`] = { post: { ...operation(operationId, summary, answer), requestBody } };
  };
  paths['/backup'] = {
    get: operation('beginBackup', 'What a backup holds beside records and events.', backupHeadSchema),
  };
  paths['/restore'] = {
    get: operation('getRestoreTarget', 'The database that a restore would write to.', restoreTargetSchema),
  };
  post('history', 'restoreHistory', 'Merges the history that does not follow from events.', z.object({}));
  post('logs', 'restoreLogs', 'Stores the log records that are not there yet.', importedSchema);
  post('events', 'restoreEvents', 'Stores the events that are not there yet.', importedSchema);
  post('positions', 'restorePositions', 'Advances the positions on the bus.', z.object({}));
}
