import { loadConfig } from '@muster/config';
import { z } from 'zod';
import { mailboxesIn } from './mailboxes.js';
import { receiversOf } from './receivers.js';
import { notify } from './settings.js';

const load = (env: Record<string, string>, file = '') =>
  loadConfig(z.strictObject({ notify }), { env: { ...env, MUSTER_CONFIG: 'a.yaml' }, readFile: () => file }).notify;
const HOOK = 'https://chat.example/T0PSECRET?a=b&c=d';

test('named receivers are the same from a file, and from a variable in YAML or JSON', () => {
  const fromFile = load({ HOOK }, 'notify:\n  receivers:\n    pay:\n      team: Pay, shop\n      slackUrl: ${HOOK}');
  for (const text of [
    '{pay: {team: [pay, shop], slackUrl: ${HOOK}}}',
    JSON.stringify({ pay: { team: 'pay,shop', slackUrl: HOOK } }),
  ])
    expect(load({ HOOK, MUSTER_NOTIFY_RECEIVERS: text })).toEqual(fromFile);
  expect(receiversOf(fromFile)).toMatchObject([
    { name: 'pay/slack', route: { teams: ['pay', 'shop'], minSeverity: 'warning' } },
  ]);
});

const MAIL = { EMAIL_TO: 'a@example.com', EMAIL_FROM: 'm@example.com', SMTP_URL: 'smtp://u:T0PSECRET@mail.example' };

test.each<[string, string[]]>([
  ['"Acme, Inc." <a@example.com>', ['Acme, Inc.|a@example.com']],
  ['a@example.com;b@example.com; ', ['|a@example.com', '|b@example.com']],
  ['a@example.com b@example.com\nc@example.com,', ['|a@example.com', '|b@example.com', '|c@example.com']],
  ['Doe, Jo <a@example.com>; Roe, Al <b@example.com>', ['Doe, Jo|a@example.com', 'Roe, Al|b@example.com']],
  ['a@example.com, Ops: night <b@example.com>', ['|a@example.com', 'Ops: night|b@example.com']],
  [
    '"a@example.com" <a@example.com>, "Al \\"B\\"" <b@example.com>',
    ['a@example.com|a@example.com', 'Al "B"|b@example.com'],
  ],
  ["mailto:o'neil@example.com (Pat), <b@example.com>", ["|o'neil@example.com", '|b@example.com']],
  ['"Zoë <a@example.com>"', ['Zoë|a@example.com']],
])('the recipients %j are read from a variable, a file and a named receiver', (text, expected) => {
  const env = { MUSTER_NOTIFY_SMTP_URL: 'smtp://mail.example', MUSTER_NOTIFY_EMAIL_FROM: 'Acme, Inc. <m@example.com>' };
  const file = load(env, JSON.stringify({ notify: { emailTo: text, receivers: { pay: { emailTo: [text] } } } }));
  const lists = [load({ ...env, MUSTER_NOTIFY_EMAIL_TO: text }), file, file.receivers['pay']];
  for (const list of lists)
    expect(list?.emailTo.flatMap((one) => mailboxesIn(one)?.map(({ name, address }) => `${name}|${address}`))).toEqual(
      expected,
    );
});

test.each([
  ['Critical', 'critical'],
  ['" CRIT "', 'critical'],
  ['Warn', 'warning'],
])('the severity %s is %s', (given, minSeverity) => {
  const receivers = `{pay: {minSeverity: ${given}, team: "Pay; shop;", alertmanagerUrl: "http://a/;b; http://c http://d,"}}`;
  expect(load({ MUSTER_NOTIFY_RECEIVERS: receivers }).receivers['pay']).toMatchObject({
    minSeverity,
    team: ['pay', 'shop'],
    alertmanagerUrl: ['http://a/;b', 'http://c', 'http://d'],
  });
});

test.each<[Record<string, string>, string]>([
  [{ RECEIVERS: `{pay: {slackUrl: ${HOOK}` }, 'must be a map in YAML or JSON'],
  [{ RECEIVERS: `[{slackUrl: ${HOOK}}]` }, 'must be a map in YAML or JSON'],
  [{ RECEIVERS: `{pay: {slackUrl:${HOOK}}}` }, 'put a blank after each colon'],
  [{ RECEIVERS: `{${HOOK}: {team: []}}` }, 'the name of a receiver'],
  [{ RECEIVERS: `{pay: ${HOOK}}` }, '"pay" must be a section'],
  [{ RECEIVERS: `{pay: {teams: a, slackUrl: ${HOOK}}}` }, 'did you mean "team"'],
  [{ RECEIVERS: `{pay: {team: "", slackUrl: ${HOOK}}}` }, 'must not be empty'],
  [{ RECEIVERS: `{pay: {minSeverity: high, slackUrl: ${HOOK}}}` }, 'one of critical, warning'],
  [{ RECEIVERS: '{pay: {slackUrl: T0PSECRET}}' }, '"pay" "slackUrl" must be an http'],
  [{ RECEIVERS: '{pay: {slackUrl: ${NOPE}}}' }, 'NOPE must be set'],
  [{ RECEIVERS: '{pay: {team: pay}}' }, '"pay" needs one of'],
  [{ RECEIVERS: '{pay: {emailTo: a@example.com}}' }, 'needs a mail server'],
  [{ PAGERDUTY_KEY: 'T0PSECRET' }, '32 letters and digits'],
  [{ ...MAIL, SMTP_URL: 'smtp://u:12/T0PSECRET@mail.example' }, 'write them as %2F'],
  [{ WEBHOOK_URL: 'https://u:a#T0PSECRET@hooks.example/a' }, 'write them as %2F'],
  [{ ...MAIL, SMTP_URL: 'smtp://u@mail.example' }, 'needs a password'],
  [{ ...MAIL, SMTP_URL: 'smtp://mail.example', SMTP_PASSWORD: 'T0PSECRET' }, 'needs a user'],
  [{ ...MAIL, EMAIL_FROM: '' }, 'need a sender'],
  [{ ...MAIL, EMAIL_TO: 'a@example.com; b.example.com' }, 'must be an e-mail address'],
  [{ ...MAIL, EMAIL_FROM: 'a@example.com; b@example.com' }, 'must be an e-mail address'],
  [{ ...MAIL, EMAIL_TO: '' }, 'needs a recipient'],
  [{ ...MAIL, EMAIL_TO: 'a@example.com\nBcc: b@example.com' }, 'must be an e-mail address'],
])('%j is refused in one line without its secret', (given, advice) => {
  const env = Object.fromEntries(Object.entries(given).map(([name, value]) => [`MUSTER_NOTIFY_${name}`, value]));
  expect(() => load(env)).toThrow(advice);
  expect(() => load(env)).not.toThrow(/T0PSECRET|\n|; notify\./);
});
