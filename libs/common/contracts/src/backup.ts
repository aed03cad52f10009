/** What `muster backup` and `muster restore` exchange with consumers. */

/** `GET /backup`: what a backup holds of the database beside records and events. */
export interface BackupHead {
  /** The next offset to read, by partition. */
  readonly positions: Readonly<Record<'logs' | 'events', Readonly<Record<string, number>>>>;
  /** The part of the members' history that does not follow from events. Only consumers interpret it. */
  readonly history: object;
}

/** `GET /restore`: the settings `database.name` and `database.names`; null and empty with one database. */
export interface RestoreTarget {
  readonly database: string | null;
  readonly databases: readonly string[];
}

/** `POST /restore/logs` and `/restore/events`. */
export interface Imported {
  readonly stored: number;
  readonly duplicates: number;
  /** One reason for each invalid item. */
  readonly rejected: readonly string[];
}
