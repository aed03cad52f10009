/** Logging in to a real PostgreSQL with TLS, whose `pg_hba.conf` treats each user in another way. */
import { chmodSync, chownSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadConfig } from '@muster/config';
import { OwnPostgres, TestAuthority } from '@muster/test-servers';
import { consumerSchema, databaseUrlOf } from '../src/config.js';
import { reasonOf } from '../src/database/error-facts.js';
import { isNotAdmitted } from '../src/database/server/advice.js';
import { openServer } from '../src/database/server/open-server.js';
import { DATABASE_KINDS } from '../testing/databases.js';
import { SETTINGS } from '../testing/sink-fixture.js';

const PASSWORD = 'a@b%c:d';
const RULES = {
  scram: 'host all scram all scram-sha-256',
  clear: 'host all clear all password',
  trusted: 'host all trusted all trust',
  // The refusal over TLS says "Ident authentication failed", and nothing of encryption.
  plain: 'hostssl all plain all ident\nhostnossl all plain all trust',
};

test('SQLSTATE 28000 is known in any language', () => {
  const errors = ['28000', '28P01'].map((code) => Object.assign(new Error('Zugriff verweigert'), { code }));
  expect(errors.map(isNotAdmitted)).toEqual([true, false]);
});

if (!DATABASE_KINDS.includes('postgres') && process.env['CI'] === undefined) test.todo('log-ins: no PostgreSQL server');
else
  describe('a server with TLS', () => {
    let server: OwnPostgres;
    beforeAll(async () => {
      server = await OwnPostgres.start();
      const [row] = await server.ask<{ data_directory: string }>('SHOW data_directory');
      const data = row?.data_directory ?? '';
      const { certFile, keyFile } = await (
        await TestAuthority.create(data)
      ).issue('localhost', 'server', 'DNS:localhost');
      const { uid, gid } = statSync(data);
      for (const file of [certFile, keyFile]) chownSync(file, uid, gid);
      chmodSync(keyFile, 0o600);
      for (const user of Object.keys(RULES))
        await server.ask(`CREATE ROLE ${user} SUPERUSER LOGIN PASSWORD '${PASSWORD}'`);
      for (const setting of ['ssl = on', `ssl_cert_file = '${certFile}'`, `ssl_key_file = '${keyFile}'`])
        await server.ask(`ALTER SYSTEM SET ${setting}`);
      const others = `hostssl all all all trust\nhostnossl all ${new URL(server.url).username} all trust`;
      writeFileSync(join(data, 'pg_hba.conf'), [...Object.values(RULES), others].join('\n'));
      await server.restart();
    }, 120_000);
    afterAll(() => server.stop());

    test.each([
      ['scram', '', /^works$/],
      ['scram', 'channel_binding=require', /^works$/],
      ['clear', 'channel_binding=prefer', /^works$/],
      ['clear', 'channel_binding=require', /offers no log-in that is bound/],
      ['trusted', 'channel_binding=require', /offers no log-in that is bound/],
      ['plain', 'sslmode=prefer', /^works$/],
      ['plain', 'sslmode=no-verify', /Ident/],
      ['plain', 'sslmode=prefer&channel_binding=require', /Ident/],
      ['nobody', 'sslmode=prefer', /"nobody" does not exist.*; without TLS: /],
    ])('the user %s with "%s" gives %s', async (user, query, expected) => {
      const { host, pathname } = new URL(server.url);
      const env = { DATABASE_URL: `postgres://${user}:${PASSWORD}@${host}${pathname}?${query}` };
      const url = databaseUrlOf(loadConfig(consumerSchema, { env }));
      const outcome = await openServer({ ...SETTINGS, url }).then(async (opened) => {
        await opened.close();
        return 'works';
      }, reasonOf);
      expect(outcome).toMatch(expected);
    });
  });
