/** Sends requests to the configured receivers. Their URLs are secrets, so no result or error contains one. */
import { createHash, createHmac, randomUUID } from 'node:crypto';
import { exchange, ProxyError, proxyOf, tlsFault } from '@muster/net';
import {
  alertsBody,
  type ChatFormat,
  discordBody,
  googleChatBody,
  identityOf,
  omittedAlert,
  pingFault,
  type ProblemNotification,
  type Reply,
  type Sender,
  slackBody,
  teamsBody,
  testAlerts,
  webhookBody,
} from '@muster/problems';
import { type NotifySettings, SECRET_PREFIX } from './settings.js';

export interface Message {
  readonly notifications: readonly ProblemNotification[];
  /** Open problems that were sent before. */
  readonly active: readonly ProblemNotification[];
  /** `omittedCount` of the last message. */
  readonly omittedBefore: number;
  readonly isTest: boolean;
}

export interface Receiver {
  readonly name: string;
  /** The receiver expires open problems unless they are resent, and sends its own reminders. */
  readonly needsResend: boolean;
  /** Never rejects. */
  send(message: Message, sender: Sender, timeoutMs: number): Promise<Reply>;
}

const ANSWER_BYTES_MAX = 4 * 1024 * 1024;
const ALERTS_PATH = '/api/v2/alerts';

export function receiversOf(settings: NotifySettings): Receiver[] {
  const { webhookUrl, webhookSecret, slackUrl, teamsUrl, discordUrl, googleChatUrl, alertmanagerUrl } = settings;
  return [
    ...(webhookUrl === undefined ? [] : [webhook(webhookUrl, webhookSecret)]),
    ...(slackUrl === undefined ? [] : [chat('slack', slackUrl, slackBody)]),
    ...(teamsUrl === undefined ? [] : [chat('teams', teamsUrl, teamsBody)]),
    ...(discordUrl === undefined ? [] : [chat('discord', confirming(discordUrl), discordBody)]),
    ...(googleChatUrl === undefined ? [] : [chat('google-chat', googleChatUrl, googleChatBody)]),
    ...alertmanagerUrl.map((url, at) => alertmanager(at === 0 ? 'alertmanager' : `alertmanager-${at + 1}`, url)),
  ];
}

const webhook = (url: string, secrets: readonly string[]): Receiver => ({
  name: 'webhook',
  needsResend: false,
  send({ notifications }, sender, timeoutMs) {
    const body = JSON.stringify(webhookBody(notifications, sender));
    // A test notification, or a message with only a count, has no changes from which to derive a stable id.
    const identity = notifications.length === 0 ? randomUUID() : `${sender.cluster} ${identityOf(notifications)}`;
    const id = `msg_${createHash('sha256').update(identity).digest('hex').slice(0, 32)}`;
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
  needsResend: false,
  send: ({ notifications }, sender, timeoutMs) => call(url, timeoutMs, JSON.stringify(format(notifications, sender))),
});

/** Without `wait`, Discord also answers 204 for a message that it then fails to save. */
function confirming(given: string): string {
  const url = new URL(given);
  url.searchParams.set('wait', 'true');
  return url.href;
}

function alertmanager(name: string, given: string): Receiver {
  const url = new URL(given);
  url.pathname = url.pathname.replace(/(\/api\/v[12](\/alerts)?)?\/*$/, ALERTS_PATH);
  return {
    name,
    needsResend: true,
    send({ notifications, active, omittedBefore, isTest }, sender, timeoutMs) {
      const omitted = sender.omittedCount + omittedBefore === 0 ? [] : [omittedAlert(sender)];
      const alerts = isTest ? testAlerts(sender) : [...alertsBody(notifications, active, sender), ...omitted];
      return call(url.href, timeoutMs, JSON.stringify(alerts));
    },
  };
}

/** POST with a body; without one, the GET that pings a dead man's switch. Never rejects. */
export async function call(
  url: string,
  timeoutMs: number,
  body = '',
  more: Readonly<Record<string, string>> = {},
): Promise<Reply> {
  const headers = { 'user-agent': 'muster', ...(body === '' ? {} : { 'content-type': 'application/json' }), ...more };
  // Errors mention the proxy, because it may be the proxy that fails and not the receiver.
  let through = '';
  try {
    const method = body === '' ? 'GET' : 'POST';
    const proxy = proxyOf(new URL(url));
    if (proxy !== null) through = `through the proxy in ${proxy.variable}`;
    const answer = await exchange(url, { method, headers, body, timeoutMs, proxy, bytesMax: ANSWER_BYTES_MAX });
    const why = method === 'GET' ? pingFault(answer.text) : null;
    if (why !== null) return { status: null, why };
    // Error pages often quote the address, so only a code such as Slack's `channel_not_found` is kept.
    const word = /^[a-z_]{1,40}$/.test(answer.text) && !url.includes(answer.text) ? answer.text : through;
    return { status: answer.status, retryAfterMs: retryAfterMs(answer.headers['retry-after']), word };
  } catch (error) {
    const ofProxy = [error, (error as Error).cause].find((one) => one instanceof ProxyError);
    return { status: null, why: ofProxy?.message ?? whyFailed(error as Error) + (through && ` (${through})`) };
  }
}

function retryAfterMs(header: string | undefined): number | null {
  const ms = /^\d+(\.\d+)?$/.test(header ?? '') ? Number(header) * 1000 : Date.parse(header ?? '') - Date.now();
  return Number.isNaN(ms) ? null : ms;
}

const FAULTS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'it refuses connections',
  ECONNRESET: 'it closed the connection without an answer',
  ENOTFOUND: 'its host name is unknown',
  EAI_AGAIN: 'its host name could not be looked up',
  EHOSTUNREACH: 'its host cannot be reached',
  ENETUNREACH: 'its host cannot be reached',
  EPROTO: 'TLS failed: if it speaks plain HTTP, write http://',
  ERR_TLS_CERT_ALTNAME_INVALID: 'its certificate is for another name',
};

/** The system's messages name the host, so only their codes are used. The limits of `exchange` have no code. */
function whyFailed({ cause, message }: Error): string {
  const { code } = (cause ?? {}) as { readonly code?: unknown };
  if (typeof code !== 'string') return /^(no answer|its answer)/.test(message) ? message : 'the request failed';
  return FAULTS[code] ?? `${tlsFault(cause) === null ? 'the request' : 'TLS'} failed (${code})`;
}
