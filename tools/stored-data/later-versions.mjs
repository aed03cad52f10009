/**
 * What state versions 3 to 7 add: the mark `failing`, checked members, problems, leases, taken addresses, exclusions,
 * renamed environments and foreign addresses.
 */
import { profileOf } from './membership.mjs';

const HOUR_MS = 3_600_000;
const ADDRESSES_FROM = 5;
const EXCLUSIONS_FROM = 6;
const PROOFS_FROM = 7;
const CHECK = {
  intervalMs: 5000,
  timeoutMs: 2000,
  method: 'GET',
  headers: {},
  verifyTls: true,
  passesMin: 1,
  failuresMin: 1,
  isPassing: false,
};

/** Appends these commands for names prefixed with `name`. `log` is where `proposer` appends. */
export function liveOn(log, proposer, name) {
  marks(proposer, name);
  registrations(proposer, name);
  problems(proposer, name);
  leases(log, proposer, name);
  if (log.release.versionMax >= ADDRESSES_FROM) addresses(proposer, name);
  if (log.release.versionMax >= EXCLUSIONS_FROM) exclusions(log, proposer, name);
  if (log.release.versionMax >= PROOFS_FROM) proofs(proposer, name);
}

/** A service that has followed a rename, a member at whose address another service answers, and a blocked event loop. */
function proofs(proposer, name) {
  const service = `${name}-renamed`;
  for (const environment of ['prod', 'prod-eu'])
    proposer.healthy(`${name}-${environment}`, { service, httpUrl: null, tags: { 'muster-environment': environment } });
  proposer.judge(`${name}-prod`, 'left');
  const nodeId = `${name}-far`;
  const address = `${name}.example:3001`;
  proposer.healthy(nodeId, { service: 'cart', httpUrl: `http://${address}` });
  proposer.act(nodeId, 'verify', {
    incarnation: proposer.nodes.get(nodeId).incarnation,
    foreignAddress: { address, answeredBy: { nodeId: 'admin-1', service: 'admin', environment: 'staging' } },
  });
  proposer.healthy(`${name}-blocked`);
  proposer.judge(`${name}-blocked`, 'suspect', { cause: 'stalled', silenceMs: 0, eventLoopBlockedMs: 3000 });
}

/** A service whose environment an operator has chosen, a member of another environment, and one without a token. */
function exclusions(log, proposer, name) {
  const service = `${name}-shop`;
  for (const [nodeId, environment] of Object.entries({ stray: 'blue', adopted: 'green', tokenless: 'green' }))
    proposer.healthy(`${name}-${nodeId}`, { service, httpUrl: null, tags: { 'muster-environment': environment } });
  proposer.act(`${name}-adopted`, 'adopt');
  for (const [nodeId, token] of Object.entries({ adopted: 'shown', tokenless: 'missing' })) {
    const { incarnation, index } = log.machine.agreed.membership.member(`${name}-${nodeId}`).record;
    proposer.act(`${name}-${nodeId}`, 'review', { incarnation, index, token });
  }
}

/** Two services die behind one address, and a third takes it. */
function addresses(proposer, name) {
  const httpUrl = `http://${name}.example:3000`;
  const sharing = ['billing', 'search'];
  for (const service of sharing) proposer.healthy(`${name}-${service}`, { service, httpUrl });
  for (const service of sharing) proposer.judge(`${name}-${service}`, 'down', { silenceMs: 0, failure: 'crashed' });
  proposer.healthy(`${name}-admin`, { service: 'admin', httpUrl });
}

function marks(proposer, name) {
  const nodeId = `${name}-failing`;
  const failing = { cause: 'check', detail: 'it fails the check Größe: 拒否', isTotal: true, isOut: true };
  proposer.healthy(nodeId);
  proposer.judge(nodeId, 'mark', { failing: { ...failing, cause: 'slow', isTotal: false, isOut: false } });
  proposer.judge(nodeId, 'mark', { failing: null });
  proposer.judge(nodeId, 'mark', { failing });
  proposer.act(nodeId, 'note');
}

function registrations(proposer, name) {
  const register = (nodeId, check, more = {}) =>
    proposer.act(nodeId, 'register', {
      profile: profileOf(nodeId, { service: 'web', httpUrl: null, probeUrl: null }),
      checked: {
        source: 'api',
        checks: [{ name: check.name, url: check.url ?? null, everyMs: check.ttlMs ?? CHECK.intervalMs }],
        ...more,
      },
      registration: { checks: [{ ...CHECK, ...check }], isAuthenticated: true, removeAfterMs: HOUR_MS },
    });
  const ttl = { name: 'reports', ttlMs: HOUR_MS };
  const consul = {
    id: 'web:1',
    name: 'Web',
    host: 'web.example',
    port: 8000,
    tags: ['Grüße'],
    meta: { build: '7' },
    caller: '10.0.0.9',
  };
  register(`${name}-checked`, ttl, { source: 'consul', consul });
  register(`${name}-maintained`, ttl);
  for (const isOn of [true, false, true]) proposer.act(`${name}-maintained`, 'maintain', { isOn });
  // Deregistered, so that a coordinator that starts on this store calls nobody.
  register(`${name}-deregistered`, { name: 'http', url: 'https://web.example/health', headers: { host: 'web' } });
  proposer.act(`${name}-deregistered`, 'deregister');
  register(`${name}-healthy`, ttl);
}

function problems(proposer, name) {
  const { unixMs, term } = proposer;
  const [open, closed] = ['open', 'closed'].map((word) => ({
    key: `service/${name}-${word}`,
    kind: 'failing',
    severity: word === 'open' ? 'critical' : 'warning',
    title: `${name}-failing fails`,
    reason: 'it fails the check Größe: 拒否',
    advice: 'Look at its log.',
    service: `${name}-${word}`,
    nodeIds: [`${name}-failing`],
    memberCount: 1,
    openedAtUnixMs: unixMs,
  }));
  const logEntryOf = ({ key, openedAtUnixMs, severity }) => ({
    receiver: 'webhook',
    key,
    openedAtUnixMs,
    severity,
    atUnixMs: unixMs + 5000,
  });
  const edits = [open, closed].flatMap((problem) => [
    { kind: 'put', problem },
    { kind: 'told', told: logEntryOf(problem) },
    { kind: 'mute', mute: { key: problem.key, untilUnixMs: unixMs + HOUR_MS, reason: 'by ada: "new" kernel' } },
  ]);
  edits.push(
    { kind: 'close', problem: { ...closed, closedAtUnixMs: unixMs + 9000 } },
    { kind: 'settled', told: logEntryOf(closed) },
    { kind: 'unmute', key: closed.key },
  );
  proposer.agree({ kind: 'problems', term, edits });
}

/** Ends with a lease in every state, and one that has ended in every way. */
function leases(log, proposer, name) {
  const group = log.store.identity.clusterId;
  const holder = `${name}-holder`;
  const crashing = `${name}-crashing`;
  const agree = (steps, own = []) => {
    proposer.later(250);
    const limits = { perServiceMax: 2000, totalMax: 20_000 };
    proposer.agree({ kind: 'leases', term: proposer.term, atUnixMs: proposer.unixMs, group, limits, own, steps });
    return log.index;
  };
  const step = (kind, lease, nodeId, more) => ({
    kind,
    service: 'orders',
    name: `${name}-${lease} 🚀`,
    owner: `owner of ${lease}`,
    nodeId,
    incarnation: proposer.nodes.get(nodeId)?.incarnation ?? null,
    ...more,
  });
  /** Returns the token and the renewal, by which the leader's later steps refer to the lease. */
  const acquire = (lease, nodeId, use = 'job') => {
    const more = { requestId: `request for ${lease}`, use, ttlMs: HOUR_MS, afterCrashMs: use === 'lead' ? 0 : null };
    const renewal = agree([step('acquire', lease, nodeId, more)]);
    return { token: log.outcomes.at(-1).leases[0].token, renewal };
  };
  for (const nodeId of [holder, crashing]) proposer.healthy(nodeId);
  agree([], [{ kind: 'resume', index: agree([], [{ kind: 'pause' }]) }]);
  acquire('held', holder, 'lead');
  acquire('released', holder);
  acquire('kept', 'no-member', 'tick');
  agree([
    step('renew', 'held', holder, { ttlMs: 2 * HOUR_MS }),
    step('release', 'released', holder, { keepMs: 0 }),
    step('release', 'kept', 'no-member', { keepMs: HOUR_MS }),
    step('renew', 'released', holder, { ttlMs: HOUR_MS }),
  ]);
  agree([], [{ kind: 'shorten', ...acquire('shortened', holder), ttlMs: HOUR_MS / 2 }]);
  agree([], [{ kind: 'expire', ...acquire('expired', holder) }]);
  acquire('crashed', crashing);
  const freed = acquire('freed', crashing, 'lead');
  proposer.judge(crashing, 'down', { silenceMs: 200, failure: 'crashed' });
  agree([], [{ kind: 'expire', ...freed }]);
}
