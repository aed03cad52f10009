/** The receivers that the settings describe, one for each destination. */
import { createHmac } from 'node:crypto';
import {
  alertsBody,
  type ChatFormat,
  discordBody,
  googleChatBody,
  isDelivered,
  omittedAlert,
  pagerDutyEvents,
  pagerDutyTest,
  type Reply,
  slackBody,
  teamsBody,
  testAlerts,
  webhookBody,
} from '@muster/problems';
import { email } from './email.js';
import { call } from './http.js';
import { digestOf, messageIdOf, type Receiver } from './receiver.js';
import { type Destinations, type NotifySettings, SECRET_PREFIX } from './settings.js';
import { parseSmtpUrl } from './smtp-url.js';

const ALERTS_PATH = '/api/v2/alerts';

export const receiversOf = (settings: NotifySettings): Receiver[] => [
  ...receiversAt(settings, settings),
  ...Object.entries(settings.receivers).flatMap(([name, { team: teams = [], minSeverity, ...destinations }]) =>
    receiversAt(destinations, settings).map((one) => ({
      ...one,
      name: `${name}/${one.name}`,
      route: { teams, minSeverity },
    })),
  ),
];

function receiversAt(destinations: Destinations, settings: NotifySettings): Receiver[] {
  const { webhookUrl, webhookSecret, slackUrl, teamsUrl, discordUrl, googleChatUrl } = destinations;
  const { emailTo: to, pagerdutyKey, alertmanagerUrl } = destinations;
  const { smtpUrl = '', smtpPassword, emailFrom: from = '', pagerdutyUrl } = settings;
  const smtp = to.length === 0 ? null : parseSmtpUrl(smtpUrl);
  return [
    ...(webhookUrl === undefined ? [] : [webhook(webhookUrl, webhookSecret)]),
    ...(slackUrl === undefined ? [] : [chat('slack', slackUrl, slackBody)]),
    ...(teamsUrl === undefined ? [] : [chat('teams', teamsUrl, teamsBody)]),
    ...(discordUrl === undefined ? [] : [chat('discord', completeDiscordUrl(discordUrl), discordBody)]),
    ...(googleChatUrl === undefined ? [] : [chat('google-chat', googleChatUrl, googleChatBody)]),
    ...(smtp === null ? [] : [email({ ...smtp, password: smtpPassword ?? smtp.password }, { from, to })]),
    ...(pagerdutyKey === undefined ? [] : [pagerDuty(pagerdutyUrl, pagerdutyKey)]),
    ...alertmanagerUrl.map((url, at) => alertmanager(at === 0 ? 'alertmanager' : `alertmanager-${at + 1}`, url)),
  ];
}

const webhook = (url: string, secrets: readonly string[]): Receiver => ({
  name: 'webhook',
  send({ notifications }, sender, timeoutMs) {
    const body = JSON.stringify(webhookBody(notifications, sender));
    const id = `msg_${messageIdOf(notifications, sender)}`;
    const timestamp = String(Math.floor(sender.nowUnixMs / 1000));
    const signatures = secrets.map((secret) => {
      const key = Buffer.from(secret.replace(SECRET_PREFIX, ''), 'base64');
      return `v1,${createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64')}`;
    });
    const signed: Record<string, string> = signatures.length === 0 ? {} : { 'webhook-signature': signatures.join(' ') };
    return call(url, timeoutMs, body, { 'webhook-id': id, 'webhook-timestamp': timestamp, ...signed });
  },
});

const chat = (name: string, url: string, format: ChatFormat): Receiver => ({
  name,
  send: ({ notifications }, sender, timeoutMs) => call(url, timeoutMs, JSON.stringify(format(notifications, sender))),
});

/**
 * Completes the address that Discord gives for a webhook. Without a version, Discord uses an old one whose `Retry-After`
 * counts milliseconds. Without `wait`, it also answers 204 for a message that it then fails to save.
 */
function completeDiscordUrl(given: string): string {
  const url = new URL(given);
  url.pathname = url.pathname.replace(/^\/api\/webhooks\//, '/api/v10/webhooks/');
  url.searchParams.set('wait', 'true');
  return url.href;
}

function alertmanager(name: string, given: string): Receiver {
  const url = new URL(given);
  url.pathname = url.pathname.replace(/(\/api\/v[12](\/alerts)?)?\/*$/, ALERTS_PATH);
  return {
    name,
    needsResend: true,
    hasOwnReminders: true,
    send({ notifications, active, omittedBefore, isTest }, sender, timeoutMs) {
      const omitted = sender.omittedCount + omittedBefore === 0 ? [] : [omittedAlert(sender)];
      const alerts = isTest ? testAlerts(sender) : [...alertsBody(notifications, active, sender), ...omitted];
      return call(url.href, timeoutMs, JSON.stringify(alerts));
    },
  };
}

/** A message has two events at most unless it is acknowledged, and follows the last one after a second. A key takes 120 events a minute. */
const pagerDuty = (url: string, routingKey: string): Receiver => ({
  name: 'pagerduty',
  hasOwnReminders: true,
  isUnbatched: true,
  async send({ notifications, isTest }, sender, timeoutMs) {
    const events = isTest ? pagerDutyTest(sender) : notifications.flatMap((one) => pagerDutyEvents(one, sender));
    let reply: Reply = { status: null, why: 'there was no event to send' };
    for (const { alert, ...event } of events) {
      const body = { routing_key: routingKey, dedup_key: `muster-${digestOf(alert)}`, ...event };
      reply = await call(url, timeoutMs / events.length, JSON.stringify(body));
      if (reply.status === 400) return { ...reply, word: 'check the integration key' };
      // PagerDuty drops a resolve that matches no alert, so any error of its own counts as a doubt.
      if (!isDelivered(reply)) return (reply.status ?? 0) >= 500 ? { ...reply, mayHaveArrived: true } : reply;
    }
    return reply;
  },
});
