import { urlText } from './url-text.js';

const read = (text: string) => urlText().safeParse(text);
const FORMS = ['postgres://app:PASSWORD@db:5432/muster', 'redis://:PASSWORD@cache', 'smtp://ops:PASSWORD@mail:587'];
const SIGNS = ['#', '/', '?', '@', '%', ':', ' ', '\\'];

test('a password that is pasted in with any two signs reaches its host whole, or the cause is named', () => {
  const passwords = SIGNS.flatMap((a) => SIGNS.flatMap((b) => [`x${a}y${b}z`, `${a}y${b}`, `12${a}y${b}z`]));
  const misread = FORMS.flatMap((form) =>
    passwords.flatMap((password) => {
      const { data, error } = read(form.replace('PASSWORD', password));
      if (error !== undefined) return /[/?#]/.test(password) && error.message.includes('%2F') ? [] : [password];
      const url = new URL(data);
      return decodeURIComponent(url.password) === password && url.host === new URL(form).host ? [] : [data];
    }),
  );
  expect(misread).toEqual([]);
});

test.each([
  'https://user:pa/ss@hooks.example/a',
  'https://user:/pass@hooks.example',
  'https://user:12#a@hooks.example',
])('%s is refused', (text) => expect(read(text).error?.message).toContain('%2F'));

test.each([
  'postgres://app:p%2Fa%23s%25s@a:1,b,[::1]:3/muster?application_name=me@here',
  'postgres://db:5432/muster?user=app@server&password=a@b/c',
  'postgres://app@server:pass@db/my@base',
  'postgres://app:pass@/muster?host=/var/run',
  'redis://:pass@any/1?sentinels=a:1,b:2&sentinelPassword=a@b',
  'https://corp.webhook.office.com/webhookb2/1a@2b/IncomingWebhook/3c',
  'https://hooks.example:8443/notify/ops@example.com?to=a@b',
  'pglite://C:/data/me@home',
])('%s stays as it is', (text) => expect(read(text).data).toBe(text));
