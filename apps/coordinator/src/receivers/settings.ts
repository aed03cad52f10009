/** The section `notify`. An address of a receiver is a secret: no message repeats it. */
import { didYouMean, urlText } from '@muster/config';
import { type Severity, severitySchema } from '@muster/contracts';
import { z } from 'zod';
import { links } from './link-settings.js';
import { mailboxesIn } from './mailboxes.js';
import { parseSmtpUrl } from './smtp-url.js';

const DAY_MS = 86_400_000;
const RECEIVERS_MAX = 50;
export const SECRET_PREFIX = 'whsec_';

const isAddress = (text: string): boolean => /^https?:\/\/\S+$/i.test(text) && URL.canParse(text);
const address = urlText().refine(isAddress, 'must be an http:// or https:// address');

const secret = z
  .string()
  .trim()
  .regex(
    /^(whsec_)?[A-Za-z0-9+/]{32,86}={0,2}$/,
    'must be whsec_ and 24 to 64 bytes in base64, as from: echo whsec_$(openssl rand -base64 32)',
  );

const mailbox = z
  .string()
  .trim()
  .max(320)
  .refine(
    (text) => mailboxesIn(text)?.length === 1,
    'must be an e-mail address, such as ops@example.com or Ops <ops@example.com>',
  );

/** A list may also be written as one value, and an entry may hold several. A separator at the end is ignored. */
const listed = <T extends z.ZodType>(list: T, separator = /[,;]/) =>
  z.preprocess((value) => {
    const split = (entry: unknown): unknown =>
      typeof entry === 'string' || typeof entry === 'number'
        ? String(entry)
            .replace(/[,;]\s*$/, '')
            .split(separator)
        : entry;
    return Array.isArray(value) ? value.flatMap(split) : split(value);
  }, list);

/** A semicolon may be a part of an address. */
const BETWEEN_ADDRESSES = /\s*,\s*|(?<=\S)[;\s]+(?=https?:\/\/)/i;

/** The list of a variable arrives split at every comma, also at one inside a name. */
const mailboxes = z.preprocess((value) => {
  const entries = [value].flat();
  if (!entries.every((entry) => typeof entry === 'string')) return value;
  return mailboxesIn(entries.join(', '))?.map(({ written }) => written) ?? entries;
}, z.array(mailbox).max(50));

const SHORT_SEVERITIES: ReadonlyMap<string, Severity> = new Map([
  ['crit', 'critical'],
  ['warn', 'warning'],
]);
const severity = z.preprocess((value) => {
  const word = typeof value === 'string' ? value.trim().toLowerCase() : '';
  return SHORT_SEVERITIES.get(word) ?? (word || value);
}, severitySchema);

const destinations = z.object({
  webhookUrl: address
    .refine((url) => URL.parse(url)?.hostname !== 'hooks.slack.com', 'must not be that of Slack: use notify.slackUrl')
    .optional()
    .meta({ doc: 'Receives [notifications](../guides/notifications.md) as JSON, after Standard Webhooks.' }),
  webhookSecret: listed(z.array(secret).max(4)).default([]).meta({
    doc: 'Signs webhooks: `whsec_` and base64. Give two, separated by a comma, while you change it.',
    defaultDoc: 'unsigned',
  }),
  slackUrl: address.optional().meta({ doc: 'An incoming webhook of Slack.' }),
  teamsUrl: address.optional().meta({ doc: 'A webhook of the Workflows app in Microsoft Teams.' }),
  discordUrl: address
    .refine((url) => !/\/(slack|github)\/?$/.test(URL.parse(url)?.pathname ?? ''), 'must not end in /slack or /github')
    .optional()
    .meta({ doc: 'A webhook of a channel in Discord.' }),
  googleChatUrl: address.optional().meta({ doc: 'A webhook of a space in Google Chat.' }),
  alertmanagerUrl: listed(z.array(address).max(5), BETWEEN_ADDRESSES).default([]).meta({
    doc: 'Alertmanager, such as `http://alertmanager:9093`. Name every instance, separated by commas.',
    defaultDoc: 'none',
  }),
  emailTo: mailboxes.default([]).meta({
    doc: 'Addresses that get notifications by e-mail, separated by commas or semicolons. Needs `notify.smtpUrl` and `notify.emailFrom`.',
    defaultDoc: 'none',
  }),
  pagerdutyKey: z
    .string()
    .trim()
    .regex(/^[A-Za-z\d]{32}$/, 'must be the integration key of Events API v2, which has 32 letters and digits')
    .optional()
    .meta({
      doc: 'The integration key of a service in PagerDuty, for Events API v2.',
    }),
});
export type Destinations = z.output<typeof destinations>;

const DESTINATIONS = destinations.keyof().options.filter((name) => name !== 'webhookSecret');
const receiverFields = {
  team: listed(
    z.array(z.string().trim().toLowerCase().min(1, 'must not be empty').max(256)).min(1).max(100),
  ).optional(),
  minSeverity: severity.prefault('warning'),
  ...destinations.shape,
};

/** Without a blank after its colon, a name includes its value. So only a short word is quoted. */
const unknownField = (name: string): string =>
  /^[a-z_-]{1,20}$/i.test(name)
    ? `has no setting "${name}"${didYouMean(name, Object.keys(receiverFields)) || `: there are team, minSeverity, ${DESTINATIONS.join(', ')}`}`
    : 'has an unknown setting: put a blank after each colon, and [ ] around a list';

const namedReceiver = z
  .strictObject(receiverFields, {
    error: (issue) => (issue.code === 'unrecognized_keys' ? unknownField(issue.keys[0] ?? '') : undefined),
  })
  .refine((given) => DESTINATIONS.some((name) => given[name]?.length), {
    error: `needs one of ${DESTINATIONS.join(', ')}`,
    when: ({ issues }) => issues.length === 0,
  })
  .refine(
    ({ webhookUrl, webhookSecret }) => webhookSecret.length === 0 || webhookUrl !== undefined,
    'needs a webhookUrl for its webhookSecret',
  );

const receiverName = z
  .string()
  .regex(
    /^[a-z][a-z\d_-]{0,30}$/,
    'the name of a receiver must be a lower-case word of up to 31 characters, such as team-a',
  );

const fields = z.strictObject({
  ...destinations.shape,
  receivers: z
    .record(receiverName, namedReceiver)
    .refine((all) => Object.keys(all).length <= RECEIVERS_MAX, `must have at most ${RECEIVERS_MAX} receivers`)
    .prefault({})
    .meta({
      doc: '[Named receivers](../guides/notifications.md#notify-the-right-team), 50 at most. Each has any of the settings above, and may have `team` and `minSeverity`. The variable takes YAML or JSON.',
      defaultDoc: 'none',
      yamlExample: '{payments: {team: payments, emailTo: pay@example.com}}',
    }),
  smtpUrl: urlText()
    .refine(
      (url) => parseSmtpUrl(url) !== null,
      'must be smtp://USER@HOST:PORT or smtps://USER@HOST:PORT; the first may end in ?starttls=required or ?starttls=off',
    )
    .optional()
    .meta({
      doc: 'The [mail server](../guides/notifications.md#e-mail): `smtp://user@host:587` for STARTTLS, or `smtps://user@host:465` for implicit TLS.',
    }),
  smtpPassword: z
    .string()
    .min(1)
    .optional()
    .meta({ doc: 'The password of that user. It overrides one in the address.' }),
  emailFrom: mailbox.optional().meta({ doc: 'The sender of e-mails, such as `Muster <muster@example.com>`.' }),
  pagerdutyUrl: address.default('https://events.pagerduty.com/v2/enqueue').meta({
    doc: 'The endpoint for all PagerDuty keys. An account in the EU has the host `events.eu.pagerduty.com`.',
  }),
  aliveUrl: address.optional().meta({
    doc: 'The leader calls it with GET every `notify.aliveEveryMs`. A service that misses the calls can tell you that all coordinators are gone.',
  }),
  aliveEveryMs: z.int().min(1000).max(DAY_MS).default(60_000).meta({
    doc: 'Time between the calls of `notify.aliveUrl`.',
    unit: 'ms',
    range: '1000 to 86400000',
    raising: 'Fewer calls; their end is noticed later.',
  }),
  pageUrl: address.optional().meta({
    doc: 'The address at which people reach a gateway, for the links in messages.',
    defaultDoc: 'the address of a gateway that serves',
  }),
  links,
  reasons: z.boolean().default(true).meta({
    doc: 'Whether messages give the reason. It may quote a member, such as the last error of a handler, and so hold personal data.',
  }),
  waitMs: z.int().min(0).max(3_600_000).default(5000).meta({
    doc: 'How long a new problem waits before it is told, so that others with the same cause share its message.',
    unit: 'ms',
    range: '0 to 3600000',
    raising: 'Fewer messages, and later ones.',
  }),
  repeatMs: z
    .int()
    .min(0)
    .max(30 * DAY_MS)
    .default(4 * 3_600_000)
    .meta({
      doc: 'Time after which an open problem is told again; 0 never does. Alertmanager has its own rule for that.',
      unit: 'ms',
      range: '0 to 2592000000',
      raising: 'Fewer reminders.',
    }),
});

export type NotifySettings = z.output<typeof fields>;

export const notify = fields.superRefine((settings, context) => {
  const { webhookUrl, webhookSecret, receivers, smtpUrl, smtpPassword, emailFrom } = settings;
  const refuse = (name: keyof NotifySettings, message: string): void =>
    context.addIssue({ code: 'custom', path: [name], message });
  if (webhookSecret.length > 0 && webhookUrl === undefined) refuse('webhookSecret', 'needs notify.webhookUrl');
  const hasRecipients = [settings, ...Object.values(receivers)].some(({ emailTo }) => emailTo.length > 0);
  const server = parseSmtpUrl(smtpUrl ?? '');
  const hasPassword = Boolean(smtpPassword ?? server?.password);
  if (server === null) {
    if (hasRecipients) refuse('smtpUrl', 'emailTo needs a mail server, such as smtp://user@mail.example.com:587');
  } else if (!hasRecipients) refuse('emailTo', 'notify.smtpUrl needs a recipient, here or in notify.receivers');
  else if (emailFrom === undefined) refuse('emailFrom', 'e-mails need a sender, such as muster@example.com');
  else if (server.user !== '' && !hasPassword) refuse('smtpPassword', 'the user in notify.smtpUrl needs a password');
  else if (server.user === '' && hasPassword)
    refuse('smtpUrl', 'the password needs a user, as in smtp://USER@HOST:587');
});
