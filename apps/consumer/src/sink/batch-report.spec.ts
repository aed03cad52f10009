import { databaseTargetOf } from './batch-report.js';

test.each([
  ['postgresql://muster:secret@DB/logs?sslmode=disable', 'postgres://db:5432'],
  ['postgres://[::1]:6432/logs', 'postgres://[::1]:6432'],
  ['postgres://muster:123/secret@db/logs', undefined],
  ['postgres://db/logs?host=/run/postgresql', undefined],
  ['pglite://data/pglite', undefined],
])('the target of %s is %s', (url, target) => expect(databaseTargetOf(url)).toBe(target));
