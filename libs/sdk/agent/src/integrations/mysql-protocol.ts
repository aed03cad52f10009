/** What the drivers of MySQL and MariaDB share: addresses, and the numbers of the server's errors. */
import type { FailureClass } from '@muster/contracts';
import { fieldsOf } from '../hooks/guards.js';
import { addressOf } from '../observe/call-table.js';
import { classIn } from '../observe/failure.js';

export interface Place {
  readonly host?: string;
  readonly port?: number;
  readonly socketPath?: string;
}

export const addressOfPlace = ({ host, port, socketPath }: Place): string => socketPath || addressOf(host, port);

/** By number, because the names differ between drivers and versions. */
const NUMBERS = [
  // Shutdown; the connection was aborted, killed or idle for too long.
  [/^(?:1053|1152|1927|4031)$/, 'connect'],
  // Access denied; a blocked host; an unknown plugin; an expired password; a locked account.
  [/^(?:1044|1045|1698|1129|1130|1251|1524|1820|1862|3118|4151)$/, 'auth'],
  // Too many connections, in all or of this user.
  [/^(?:1040|1203|1226)$/, 'overload'],
  // The time limit of a lock or a statement.
  [/^(?:1205|1969|3024)$/, 'timeout'],
  // No such column or table.
  [/^(?:1054|1146)$/, 'schema'],
  // Out of disk or memory; a broken engine or table; a node that is not ready; no such database; read-only.
  [/^(?:1021|1114|1037|1041|1030|1194|1195|1047|1049|1290|1836)$/, 'remote'],
] as const;

/** Undefined for an ordinary answer, such as that to a duplicate key or a deadlock. */
export const classOfAnswer = (error: unknown): FailureClass | undefined =>
  classIn(NUMBERS, String(fieldsOf(error).errno));
