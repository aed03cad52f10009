import { z } from 'zod';
import { loadConfig } from './load-config.js';
import { withoutSecrets, withoutSecretsInProse } from './without-secrets.js';

const FORMS = [
  'jdbc:postgresql://db/x?password=hunter2',
  'jdbc:postgresql://db/x?user=me&password=a@hunter2',
  'jdbc:sqlserver://db;user=me;password=hunter2',
  'jdbc:oracle:thin:me/hunter2@db:1521:x',
  'mysql://me:hunter2@db/x',
  'mysql://me:a@hunter2@db/x',
  'mysql://me:a/b hunter2#c@db/x',
  'mysql://me:hunter2',
  'https://hunter2@db/x',
  'https://db/x?sig=hunter2',
  'me:hunter2@db:5432/x',
  "host=db user=me password='a hunter2'",
  'Host=db;Pwd=hunter2',
];

test.each(FORMS)('the secret in %s is masked', (text) => expect(withoutSecrets(text)).not.toContain('hunter2'));

test.each(['http://[::1]:8081/base', 'kafka://a:9092,b:9092', 'ada@example.com', 'embedded:/run/bus.sock', '5s'])(
  '%s stays as it is',
  (text) => expect(withoutSecrets(text)).toBe(text),
);

describe('a refused setting', () => {
  const url = z
    .string()
    .regex(/^postgres:/)
    .optional()
    .meta({ doc: 'The database.', env: 'DATABASE_URL' });
  const schema = z.strictObject({ database: z.strictObject({ url }) });
  const messageFor = (env: Record<string, string>): string => {
    try {
      return `taken: ${JSON.stringify(loadConfig(schema, { env }))}`;
    } catch (error) {
      return (error as Error).message;
    }
  };

  test.each([...FORMS, 'hunter2'])('does not repeat the secret in %s', (text) => {
    expect(messageFor({ DATABASE_URL: text })).toContain('database.url');
    expect(messageFor({ DATABASE_URL: text })).not.toContain('hunter2');
  });

  test('does not repeat the value of a mistyped name', () => {
    expect(messageFor({ MUSTER_DATABASE_PASWORD: 'hunter2' })).toContain('no setting has this name');
    expect(messageFor({ MUSTER_DATABASE_PASWORD: 'hunter2' })).not.toContain('hunter2');
  });
});

test.each([
  ['no route to postgres://app:hunter2@db/orders today', 'no route to postgres://app:***@db/orders today'],
  ['refused: host=db password=hunter2', 'refused: host=db password=***'],
  ['Error: no mailbox for ada@example.org', 'Error: no mailbox for ada@example.org'],
])('the sentence %s keeps its words', (text, shown) => expect(withoutSecretsInProse(text)).toBe(shown));
