import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sessionsContract } from '../testing/sessions-contract.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-sessions-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

sessionsContract('SQLite', `sqlite:${join(folder, 'sessions.db')}`);
sessionsContract('files', `file:${join(folder, 'files')}`);

const redis = process.env['REDIS_URL'];
if (redis === undefined || redis === '')
  test.todo('sessions keep their contract on Redis (set REDIS_URL=redis://host:port to run it)');
else sessionsContract('Redis', redis);
