/** What a server prints once it is ready. Pure. */
import { dirname } from 'node:path';
import { FIRST_USER } from '@muster/accounts';
import { isLoopback, withHttps } from '@muster/net';
import { tokenFileOf } from '../../local-cluster/server-tokens.js';
import { quoted } from '../../terminal/quoted.js';
import type { AccessFacts } from './prepare-access.js';
import type { ServerSettings } from './settings.js';

export interface StartFacts extends AccessFacts {
  readonly publicUrl: string;
  readonly pin: string;
  /** The SHA-256 of the certificate that the server has made; null if the team has its own. */
  readonly fingerprint: string | null;
  /** Null if they are unknown. */
  readonly receivers: readonly string[] | null;
  /** The data folder of the last start on this port, if that was another one. */
  readonly lastHome: string | null;
}

const LABEL_WIDTH = 'receivers'.length;
/** Eight bytes, with colons between them as browsers show them. */
const FINGERPRINT_SHOWN = 23;

export function summaryOf(settings: ServerSettings, facts: StartFacts): string[] {
  const { home, kafka } = settings;
  const rows = {
    page: pageLines(settings, facts),
    'sign in': facts.hasPassword ? [`as ${FIRST_USER}, with the password in ${tokenFileOf(home, 'password')}`] : [],
    services: serviceLines(settings, facts),
    receivers: receiverLines(settings, facts),
    Kafka: kafka === null ? [] : [kafka],
    settings: [settingsLine(settings)],
    data: [
      home,
      ...(facts.lastHome === null ? [] : [`the last server on this port used ${facts.lastHome}; --data chooses`]),
    ],
    access: [accessLine(settings, facts)],
  };
  const lines = Object.entries(rows).flatMap(([label, texts]) =>
    texts.map((text, at) => `  ${(at === 0 ? label : '').padEnd(LABEL_WIDTH)}  ${text}`),
  );
  return ['', 'Muster is ready.', ...lines, ''];
}

/** On loopback nothing crosses a network, so a browser is spared the question about the certificate. */
function pageLines({ host }: ServerSettings, { publicUrl, fingerprint }: StartFacts): string[] {
  if (fingerprint === null || isLoopback(host)) return [publicUrl];
  const shown = fingerprint.slice(0, FINGERPRINT_SHOWN);
  return [withHttps(publicUrl), `a browser asks whether to trust its certificate, whose SHA-256 begins with ${shown}`];
}

function serviceLines({ home, host }: ServerSettings, facts: StartFacts): string[] {
  const { kind, agentToken, publicUrl, pin, fingerprint } = facts;
  const url = isLoopback(host) ? publicUrl : withHttps(publicUrl);
  if (kind === 'own' || kind === 'open')
    return [`MUSTER_URL=${url} MUSTER_TOKEN=${agentToken ?? `$(muster token show agent --data ${quoted(home)})`}`];
  const canBePinned = kind === 'given' && fingerprint !== null;
  return [`MUSTER_URL=${publicUrl}`, ...(canBePinned ? [`to encrypt, let each service's token end in ~${pin}`] : [])];
}

function receiverLines({ found }: ServerSettings, { receivers }: StartFacts): string[] {
  if (receivers === null) return ['unknown: `muster notify test` shows them'];
  // The dead man's switch hears only that Muster runs.
  if (receivers.some((name) => name !== 'alive')) return [receivers.join(', ')];
  const file = found.file ?? 'muster.yaml';
  return ['none, so nobody will be told of a problem', `add one to ${file}: see docs/basics/notifications.md`];
}

function settingsLine({ found: { file, passedOver } }: ServerSettings): string {
  if (file !== null) return file;
  return passedOver === null ? 'no file' : `no file: ${passedOver} has none of Muster's sections, such as "notify:"`;
}

const accessLine = ({ home }: ServerSettings, { kind }: StartFacts): string =>
  ({
    local: 'this machine only; see docs/basics/install.md to let others in',
    given: 'by the tokens or certificates of your settings',
    open: 'OPEN to all who reach it; once your services have the token, start with MUSTER_ACCESS_OPEN=false',
    own: `by the tokens in ${dirname(tokenFileOf(home, 'roles'))}`,
  })[kind];
