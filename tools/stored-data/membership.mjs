/** A membership history with every command, status, mark, brake step and refusal. Fixed times make it reproducible. */
const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const BEGIN_UNIX_MS = Date.UTC(2026, 10, 21, 14, 10, 25);

export const RULES = {
  joiningBeats: 3,
  stabilisationMs: 30_000,
  stabilisationMsMax: 480_000,
  failureWindowMs: 600_000,
  failuresMax: 16,
  flapHalfLifeMs: MINUTE_MS,
  flapSuppress: 1.5,
  flapReuse: 0.75,
  flapPenaltyMax: 12,
  reapAfterMs: DAY_MS,
  historyMax: 1000,
  outboxMax: 10_000,
};

/**
 * The function with which the release reads a command whose reason is a sentence. Releases up to 2.0 have no library
 * for that, and take such a command as it is.
 */
export async function commandReaderOf(load) {
  try {
    return (await load('libs/upgrade/dist/index.js')).upgradeCommand;
  } catch (error) {
    if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error;
    return (command) => command;
  }
}

/** Proposes as a leader would: `agree` appends a command to the log and returns its outcome. */
export class Proposer {
  unixMs = BEGIN_UNIX_MS;
  /** Incarnation and last beat of each node. */
  nodes = new Map();

  constructor(agree) {
    this.agree = agree;
    this.term = 0;
  }

  later(ms) {
    this.unixMs += ms;
  }

  commonFields(reason) {
    this.later(250);
    return { term: this.term, atUnixMs: this.unixMs, reason };
  }

  /** A detection command about a node, with its next beat number. */
  about(nodeId, kind, more = {}) {
    const node = this.nodes.get(nodeId) ?? { incarnation: 1_800_000_000_000_000 + this.nodes.size, seq: 0 };
    node.seq += 1;
    this.nodes.set(nodeId, node);
    return {
      kind,
      nodeId,
      ...node,
      ...this.commonFields(`${kind}: als wäre nichts gewesen, 何もなかった, 🚀`),
      ...more,
    };
  }

  judge(nodeId, kind, more) {
    return this.agree(this.about(nodeId, kind, more));
  }

  act(nodeId, kind, more = {}) {
    return this.agree({ kind, nodeId, ...this.commonFields(`${kind} by ada: "new" kernel\n<b>&</b>`), ...more });
  }

  join(nodeId, { boot = false, ...facts } = {}) {
    if (boot) this.nodes.set(nodeId, { incarnation: this.nodes.get(nodeId).incarnation + 1000, seq: 0 });
    return this.judge(nodeId, 'join', { profile: profileOf(nodeId, facts) });
  }

  healthy(nodeId, facts) {
    this.join(nodeId, facts);
    this.judge(nodeId, 'admit');
  }
}

export function profileOf(nodeId, facts) {
  return {
    service: 'orders',
    zone: 'zürich-1',
    tags: { build: '7', Grüße: '你好 🌍', empty: '' },
    resources: { cores: 2.5, memoryBytes: 4_294_967_296 },
    httpUrl: `http://${nodeId}.example:8082`,
    probeUrl: 'tcp://[fd00::7]:9000',
    ...facts,
  };
}

const DOWN = { silenceMs: 12_000.5, failure: 'crashed' };
const SILENT = { cause: 'silence', silenceMs: 2500 };

/** Plays the history on nodes prefixed with `name`. It ends with every status and mark, and two active brakes. */
export function liveThrough(proposer, name) {
  comeAndGo(proposer, name);
  statuses(proposer, name);
  failures(proposer, name);
  operatorActions(proposer, name);
  brakes(proposer, name);
  together(proposer, name);
}

function comeAndGo(proposer, name) {
  proposer.healthy(`${name}-forgotten`);
  proposer.judge(`${name}-forgotten`, 'reap');
  proposer.judge(`${name}-forgotten`, 'left');
  proposer.judge(`${name}-forgotten`, 'reap');
  proposer.later(DAY_MS);
  proposer.judge(`${name}-forgotten`, 'reap');
  proposer.healthy(`${name}-leaving`);
  proposer.judge(`${name}-leaving`, 'leave');
  proposer.healthy(`${name}-left`, { httpUrl: null, probeUrl: null, tags: {} });
  proposer.judge(`${name}-left`, 'leave');
  proposer.judge(`${name}-left`, 'left');
}

function statuses(proposer, name) {
  proposer.join(`${name}-joining`);
  proposer.healthy(`${name}-healthy`);
  proposer.judge(`${name}-healthy`, 'grade', { to: 'DEGRADED' });
  proposer.judge(`${name}-healthy`, 'grade', { to: 'HEALTHY' });
  proposer.judge(`${name}-healthy`, 'describe', {
    profile: profileOf(`${name}-moved`, { zone: '東京', tags: { build: '8' } }),
  });
  proposer.healthy(`${name}-degraded`);
  proposer.judge(`${name}-degraded`, 'grade', { to: 'DEGRADED' });
  proposer.healthy(`${name}-suspect`);
  proposer.judge(`${name}-suspect`, 'suspect', { cause: 'stalled', silenceMs: 2500 });
  proposer.judge(`${name}-suspect`, 'clear');
  proposer.judge(`${name}-suspect`, 'suspect', SILENT);
}

function failures(proposer, name) {
  for (const failure of ['crashed', 'unreachable', 'hung', 'evicted']) {
    proposer.healthy(`${name}-${failure}`);
    proposer.judge(`${name}-${failure}`, 'down', { ...DOWN, failure });
  }
  const flapping = `${name}-flapping`;
  proposer.healthy(flapping);
  proposer.judge(flapping, 'suspect', SILENT);
  proposer.judge(flapping, 'down', DOWN);
  proposer.join(flapping, { boot: true });
  proposer.judge(flapping, 'suspect', SILENT);
  proposer.judge(flapping, 'clear');
  proposer.judge(`${name}-nobody`, 'admit');
  proposer.judge(`${name}-healthy`, 'admit');
  proposer.judge(`${name}-healthy`, 'clear', { incarnation: 1 });
  proposer.judge(`${name}-healthy`, 'clear', { seq: 1 });
  proposer.judge(`${name}-healthy`, 'suspect', { ...SILENT, term: proposer.term - 1 });
}

function operatorActions(proposer, name) {
  for (const kind of ['cordon', 'drain']) {
    proposer.healthy(`${name}-${kind}ed`);
    proposer.act(`${name}-${kind}ed`, kind);
    proposer.act(`${name}-${kind}ed`, kind);
  }
  proposer.healthy(`${name}-back`);
  proposer.act(`${name}-back`, 'cordon');
  proposer.act(`${name}-back`, 'drain', { incarnation: proposer.nodes.get(`${name}-back`).incarnation });
  proposer.act(`${name}-back`, 'uncordon');
  proposer.healthy(`${name}-harmful`);
  proposer.act(`${name}-harmful`, 'evict');
  proposer.join(`${name}-harmful`);
}

function brakes(proposer, name) {
  const zone = `${name}:Größe/1`;
  const silent = [1, 2, 3].map((number) => `${name}-silent-${number}`);
  for (const nodeId of silent) proposer.healthy(nodeId, { zone });
  const brake = (of, nodeIds) =>
    proposer.agree({
      kind: 'brake',
      zone: of,
      nodeIds,
      holdMs: 60_000,
      ...proposer.commonFields(`${nodeIds.length} of 3 are silent at once`),
    });
  const release = (of) => proposer.agree({ kind: 'release', zone: of, ...proposer.commonFields('beats are back') });
  release(zone);
  brake(zone, silent.slice(0, 2));
  release(zone);
  brake(zone, silent.slice(0, 2));
  brake(zone, silent);
  brake(zone, silent);
  proposer.judge(silent[0], 'suspect', SILENT);
  proposer.judge(silent[0], 'down', { ...DOWN, failure: 'unreachable' });
  proposer.later(2 * MINUTE_MS);
  proposer.judge(silent[0], 'down', { ...DOWN, failure: 'unreachable' });
  // The first cluster-wide brake ends when its only member returns. The second stays active.
  proposer.judge(silent[1], 'suspect', SILENT);
  brake(null, [silent[1]]);
  proposer.judge(silent[1], 'clear');
  brake(null, silent.slice(1));
}

function together(proposer, name) {
  const commands = [
    proposer.about(`${name}-joining`, 'admit'),
    proposer.about(`${name}-nobody`, 'clear'),
    { kind: 'cordon', nodeId: `${name}-joining`, ...proposer.commonFields('cordoned with others') },
    proposer.about(`${name}-late`, 'join', { profile: profileOf(`${name}-late`) }),
  ];
  proposer.agree({ kind: 'many', term: proposer.term, atUnixMs: proposer.unixMs, commands });
}
