/** Opens the database that a URL names: a server, or the engine inside this process; same entities and migrations. */
import type { OpenDatabase } from './open-database.js';
import type { EngineOptions } from './pglite/open-engine.js';
import { openServer, type ServerSettings } from './server/open-server.js';

export type DatabaseKind = 'postgres' | 'pglite';
export type DatabaseSettings = ServerSettings;

export const databaseKind = (url: string): DatabaseKind => (url.startsWith('pglite://') ? 'pglite' : 'postgres');

/** Returns a connected, migrated, writable database. `options` apply only to the embedded database. */
export async function openDatabase(settings: DatabaseSettings, options: EngineOptions = {}): Promise<OpenDatabase> {
  if (databaseKind(settings.url) === 'postgres') return openServer(settings);
  const { openEmbedded } = await import('./pglite/open-embedded.js');
  return openEmbedded({ ...settings, ...options });
}
