/**
 * Writes a saved state, and a Raft store as a kill leaves it: a snapshot in parts, then a log with every kind of entry,
 * including changes of the group.
 */
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { expectAll, inRelease, kindsIn } from './kinds.mjs';
import { liveOn } from './later-versions.mjs';
import { commandReaderOf, liveThrough, Proposer, RULES } from './membership.mjs';

const CLUSTER_ID = '7b1f9e2c-0d00-8b04-8b67-eab639a5d95e';
/** Enough changes to fill the history and make the state exceed one entry. */
const ACTIONS = 1000;
/** The first release that has more than state version 2 has this one. */
const LEASES_FROM = 4;

const quiet = { debug() {}, info() {}, warn() {}, error() {} };
const peer = (number, storeId = `store-of-${number}`) => ({
  nodeId: `coordinator-${number}`,
  storeId,
  httpUrl: `http://10.0.0.${number}:8081`,
  raftUrl: `tcp://10.0.0.${number}:7081`,
});
const voters = (...numbers) => numbers.map((number) => `coordinator-${number}`);

async function partsOfRelease(load) {
  return {
    ...(await load('libs/raft-node/dist/index.js')),
    ...(await load('libs/raft-node/dist/group/envelope.js')),
    ...(await load('libs/raft-node/dist/driver/snapshot-taking.js')),
    partsOf: (await load('libs/raft-node/dist/group/assembly.js')).partsOf,
    ...(await load('apps/coordinator/dist/agreement/agreed-state.js', 'apps/coordinator/dist/agreed-state.js')),
    ...(await load('libs/replicated-log/dist/state-codec.js', 'apps/coordinator/dist/log/state-codec.js')),
    ...(await load('apps/coordinator/dist/raft/saved-document.js', 'apps/coordinator/dist/http/saved-document.js')),
    // The first release has no versions.
    versionMax: (await load('libs/raft-group/dist/index.js', 'libs/raft-node/dist/index.js')).STATE_VERSION_MAX ?? 1,
    readCommand: await commandReaderOf(load),
    Membership: (await load('libs/membership/dist/index.js')).Membership,
  };
}

/** What a coordinator applies entries to. */
function machineOf({ AgreedState, GroupMachine, decodeState, encodePieces }) {
  const agreed = new AgreedState(RULES, quiet);
  const application = {
    apply: (data, index, term) => agreed.apply({ index, term, command: decodeState(data) }),
    snapshot: () => encodePieces(agreed.snapshot()),
    restore: (data) => agreed.restore(decodeState(data)),
    raised: (stateVersion) => agreed.raised(stateVersion),
  };
  return { agreed, group: new GroupMachine(application, () => {}) };
}

/** A log that one leader writes; what it appends is stored and applied at once. */
class Log {
  index = 1;
  term = 1;
  config = { voters: voters(1, 2, 3), outgoing: [], learners: [] };
  outcomes = [];

  constructor(release, store, machine) {
    Object.assign(this, { release, store, machine });
  }

  append(entry) {
    this.index += 1;
    const { index, term } = this;
    const hard = { term, votedFor: 'coordinator-1', commit: index - 1 };
    this.store.write({ hard, snapshot: null, entries: [{ ...entry, index, term }] });
    if (entry.kind === 'config') this.config = entry.config;
    return entry.kind === 'command' ? this.machine.group.apply(entry.data, index, term) : null;
  }

  lead(term) {
    this.term = term;
    this.append({ kind: 'noop' });
  }

  change(config) {
    this.append({ kind: 'config', config: { outgoing: [], learners: [], ...config } });
  }

  directory(command) {
    return this.append({ kind: 'command', data: this.release.directoryEntry(command) });
  }

  agree(command) {
    const { applicationEntry, encodeState } = this.release;
    const outcome = this.append({ kind: 'command', data: applicationEntry(encodeState(command)) });
    this.outcomes.push(outcome);
    return outcome;
  }

  compact() {
    const data = this.release.wholeSnapshot(this.machine.group.snapshot());
    this.store.compact({ index: this.index, term: this.term, config: this.config, data });
  }
}

export async function writeCoordinator({ release, load, folder, work }) {
  const parts = await partsOfRelease(load);
  const path = join(work, 'live', 'raft.sqlite');
  const store = parts.RaftStore.open(path);
  const founding = parts.foundingState([peer(1, store.identity.storeId), peer(2), peer(3)]);
  store.found(CLUSTER_ID, founding);
  const machine = machineOf(parts);
  machine.group.restore(founding.snapshot.data, founding.snapshot.index);
  const log = new Log(parts, store, machine);
  const proposer = new Proposer((command) => log.agree(command));
  firstTerm(log, proposer);
  const saved = await savedBy(parts, machine, log, proposer);
  restored(parts, log, proposer);
  lastTerm(log, proposer);
  checkKinds(release, log);

  const target = join(folder, 'coordinator', 'coordinator-1');
  mkdirSync(target, { recursive: true });
  for (const end of ['', '-wal']) copyFileSync(`${path}${end}`, join(target, `raft.sqlite${end}`));
  store.close();
  writeFileSync(join(folder, 'saved-state.json'), `${JSON.stringify(saved)}\n`);
  const savedState = stateOf(new parts.Membership(RULES, saved.state), proposer.unixMs);
  return { raft: readBack(parts, path, proposer.unixMs), savedState };
}

function firstTerm(log, proposer) {
  log.lead(2);
  proposer.term = 2;
  proposer.agree({ kind: 'rules', rules: RULES, ...proposer.commonFields('the first rules') });
  liveThrough(proposer, 'a');
  // So that the snapshot and the saved state hold the newest version too.
  if (log.release.versionMax >= LEASES_FROM) raised(log, proposer, 'a', 'd');
  proposer.agree({ kind: 'published', term: 2, upToIndex: log.index - 20 });
}

/** As `muster raft snapshot save` writes it. */
async function savedBy({ savedDocument }, { agreed }, { index, term }, { unixMs }) {
  const facts = { format: 'muster-snapshot', v: 1, cluster: 'muster', clusterId: CLUSTER_ID, index, term };
  const document = await savedDocument(
    { ...facts, savedAtUnixMs: unixMs, savedBy: 'coordinator-1' },
    { ...agreed.membership.snapshot(), ...savedLeases(agreed) },
  );
  return JSON.parse(Buffer.concat(await document.toArray()).toString('utf8'));
}

const savedLeases = ({ leases }) => (leases === undefined ? {} : { leases: leases.table.saved() });

/**
 * A state with a full history is restored: as a command in parts, with a snapshot of the store between the first part
 * and the last.
 */
function restored({ Membership, readCommand, encodeState, partEntry, partsOf }, log, proposer) {
  const saved = new Membership(RULES, log.machine.agreed.snapshot());
  for (let number = 1; number <= ACTIONS; number++) {
    const kind = number % 2 === 0 ? 'uncordon' : 'cordon';
    const command = { kind, nodeId: 'a-healthy', ...proposer.commonFields(`order ${number}`) };
    saved.apply({ index: log.index + number, term: log.term, command: readCommand(command) });
  }
  proposer.healthy('a-too-late');
  proposer.act('a-cordoned', 'uncordon');
  proposer.agree({ kind: 'release', zone: null, ...proposer.commonFields('all are back') });
  const state = { ...saved.snapshot(), ...savedLeases(log.machine.agreed) };
  const command = { kind: 'restore', term: log.term, atUnixMs: proposer.unixMs, state };
  const parts = partsOf('0b7f7c1e-6f0e-4c5c-9a51-2f6f1f6e6d11', encodeState(command));
  for (const [at, part] of parts.entries()) {
    if (at === parts.length - 1) log.compact();
    log.append({ kind: 'command', data: partEntry(part) });
  }
}

function lastTerm(log, proposer) {
  log.lead(3);
  proposer.term = 3;
  proposer.agree({ kind: 'rules', rules: { ...RULES, joiningBeats: 5 }, ...proposer.commonFields('other settings') });
  log.directory({ kind: 'enter', peer: peer(4), replaces: 'coordinator-3' });
  log.directory({ kind: 'enter', peer: { ...peer(2), httpUrl: 'https://[fd00::2]:8081' }, replaces: null });
  log.directory({ kind: 'enter', peer: peer(2, 'another-store'), replaces: null });
  log.change({ voters: voters(1, 2, 3), learners: voters(4) });
  log.change({ voters: voters(1, 2, 4), outgoing: voters(1, 2, 3) });
  log.change({ voters: voters(1, 2, 4) });
  log.directory({ kind: 'leave', nodeId: 'coordinator-3', storeId: 'store-of-3' });
  log.directory({ kind: 'bury', nodeId: 'coordinator-3', storeId: 'store-of-3' });
  liveThrough(proposer, 'b');
  if (log.release.versionMax > 1) raised(log, proposer, 'b', 'c');
  proposer.agree({ kind: 'published', term: 3, upToIndex: log.index - 20 });
  // Leave one voter that can continue alone, so that a test can start it.
  log.change({ voters: voters(1) });
  log.directory({ kind: 'sole', nodeId: 'coordinator-1' });
}

/** Raises the state to the newest version, and uses its rules and commands on nodes prefixed with `name`. */
function raised(log, proposer, nameBefore, name) {
  const { versionMax } = log.release;
  const readBy = log.machine.group.directory.peers.map(({ storeId }) => storeId);
  proposer.act(`${nameBefore}-left`, 'forget');
  for (let to = 2; to <= versionMax; to++) log.directory({ kind: 'raise', to, readBy });
  if (log.machine.agreed.membership.stateVersion !== versionMax) throw new Error('the state version was not raised');
  log.store.raise(versionMax);
  proposer.agree({
    kind: 'rules',
    rules: { ...RULES, replacedAfterMs: 600_000 },
    ...proposer.commonFields('version 2'),
  });
  liveThrough(proposer, name);
  proposer.act(`${name}-healthy`, 'forget');
  proposer.act(`${name}-left`, 'forget');
  if (versionMax >= LEASES_FROM) liveOn(log, proposer, name);
}

function checkKinds(release, { store, release: { openEntry, decodeState }, outcomes, machine }) {
  const { entries } = store.restore();
  const opened = entries.flatMap((entry) => (entry.kind === 'command' ? [openEntry(entry.data)] : []));
  const commands = opened.flatMap((entry) => (entry.kind === 'application' ? [decodeState(entry.data)] : []));
  const singles = outcomes.flatMap((outcome) => outcome.outcomes ?? [outcome]);
  const kinds = (items) => new Set(items.map(({ kind }) => kind));
  const known = (...files) =>
    kindsIn(
      release,
      files.find((file) => existsSync(inRelease(release, file))),
    );
  expectAll('entries', ['noop', 'command', 'config'], kinds(entries));
  expectAll('contents of entries', known('libs/raft-node/src/group/envelope.ts'), kinds(opened));
  expectAll(
    'directory',
    known('libs/raft-group/src/directory.ts', 'libs/raft-node/src/group/directory.ts'),
    kinds(opened.flatMap(({ command }) => command ?? [])),
  );
  expectAll('commands', known('libs/membership/src/command.ts'), kinds(commands));
  expectAll(
    'refusals',
    known('libs/membership/src/rejection.ts'),
    kinds(singles.flatMap(({ rejection }) => rejection ?? [])),
  );
  if (machine.agreed.leases !== undefined) {
    const within = (field) => kinds(commands.flatMap((command) => command[field] ?? []));
    expectAll(
      'edits of problems',
      known('libs/problems/src/state/problem-state.ts', 'libs/problems/src/book/book.ts'),
      within('edits'),
    );
    // `stale-term` is an outcome, which is not stored.
    const ofLeases = known('libs/leases/src/lease.ts').filter((kind) => kind !== 'stale-term');
    expectAll('leases', ofLeases, new Set([...kinds(commands), ...within('own')]));
    expectAll('steps of holders', ['acquire', 'renew', 'release'], within('steps'));
  }
  const changes = machine.agreed.membership.changesAfter(0, Infinity);
  expectAll('changes', known('libs/membership/src/change.ts'), kinds(changes));
  const members = [...machine.agreed.membership.all()].map(({ record }) => record);
  expectAll(
    'statuses',
    ['JOINING', 'HEALTHY', 'DEGRADED', 'SUSPECT', 'DOWN', 'LEAVING', 'LEFT'],
    new Set(members.map(({ status }) => status)),
  );
  expectAll('marks', ['cordoned', 'draining', 'damped'], new Set(members.flatMap(({ marks }) => marks)));
  expectAll('brakes', ['engaged', 'grown', 'released'], new Set(changes.map(({ step }) => step)));
}

/** Everything, as the release itself reads it. */
function readBack(release, path, unixMs) {
  const store = release.RaftStore.open(path);
  const { hard, snapshot, entries } = store.restore();
  const { identity } = store;
  store.close();
  const machine = machineOf(release);
  machine.group.restore(snapshot.data, snapshot.index);
  const read = entries.map((entry) => {
    const place = { kind: entry.kind, index: entry.index, term: entry.term };
    if (entry.kind === 'noop') return place;
    if (entry.kind === 'config') return { ...place, config: entry.config };
    const outcome = machine.group.apply(entry.data, entry.index, entry.term);
    return { ...place, holds: contentOf(release, entry.data), refused: refusalsIn(outcome) };
  });
  const { membership } = machine.agreed;
  const { problems, leases } = machine.agreed.snapshot();
  return {
    identity,
    hard,
    snapshot: { index: snapshot.index, term: snapshot.term, config: snapshot.config },
    entries: read,
    directory: machine.group.directory,
    unixMs,
    state: stateOf(membership, unixMs),
    changes: membership.changesAfter(0, Number.MAX_SAFE_INTEGER),
    problems,
    leases,
  };
}

/** The rejection of each command, or null. Applied commands show up in the changes. */
function refusalsIn(outcome) {
  const singles = outcome.outcomes ?? [outcome];
  return singles.map(({ rejection, refused }) => rejection ?? refused ?? null);
}

function contentOf({ openEntry, decodeState }, data) {
  const entry = openEntry(data);
  if (entry.kind === 'application') return { kind: entry.kind, command: decodeState(entry.data) };
  if (entry.kind === 'directory') return entry;
  const { bytes, ...head } = entry.part;
  return { kind: entry.kind, part: { ...head, sha256: createHash('sha256').update(bytes).digest('hex') } };
}

/** The agreed state as its readers see it at `unixMs`. */
function stateOf(membership, unixMs) {
  const members = [...membership.all()];
  const { index, term, rules, publishedIndex, outboxLength, outboxDropped, forgottenIndex } = membership;
  const byNode = (view) => Object.fromEntries(members.map(({ record: { nodeId } }) => [nodeId, view(nodeId)]));
  return {
    index,
    term,
    rules,
    publishedIndex,
    outboxLength,
    outboxDropped,
    forgottenIndex,
    members,
    brakes: membership.brakes(),
    damping: byNode((nodeId) => membership.damping(nodeId, unixMs)),
    braked: byNode((nodeId) => membership.braked(nodeId, unixMs)),
  };
}
