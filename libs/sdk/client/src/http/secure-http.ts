/** Loaded on demand: TLS takes more memory than the rest of a client. */
import { createRequire } from 'node:module';

export const secureHttp = (): typeof import('node:https') =>
  createRequire(import.meta.url)('node:https') as typeof import('node:https');
