/** The fixed phrases in the sentences of release 2.0, which are both read and written. */
import type { Exit, OperatorAction, Reason, Symptom, Unreached } from '@muster/contracts';

export const FIXED_REASONS: readonly (readonly [sentence: string, reason: Reason])[] = [
  ['first beat', { kind: 'first-heartbeat' }],
  ['back after DOWN', { kind: 'returned', after: 'DOWN' }],
  ['back after LEFT', { kind: 'returned', after: 'LEFT' }],
  ['restarted', { kind: 'restarted' }],
  ['beats again after it was taken for dead', { kind: 'refuted' }],
  ['ready for requests', { kind: 'ready' }],
  ['beats again', { kind: 'responsive', to: 'heartbeats' }],
  ['answers probes', { kind: 'responsive', to: 'probes' }],
  ['answers its checks again', { kind: 'responsive', to: 'checks' }],
  ['it does its job again', { kind: 'recovered' }],
  ['it passes its checks', { kind: 'checks-pass' }],
  ['announced that it leaves', { kind: 'leaving' }],
  ['left', { kind: 'left' }],
  ['killed after it ignored a request to stop', { kind: 'killed' }],
  ['ended while no coordinator was running', { kind: 'ended-unwatched' }],
  ['DOWN for long', { kind: 'expired', status: 'DOWN' }],
  ['forgotten: LEFT, and it has not come back', { kind: 'expired', status: 'LEFT' }],
  // The sentence before 2.0. It is only read, because the first row that fits is written.
  ['LEFT for long', { kind: 'expired', status: 'LEFT' }],
  ['no longer a member', { kind: 'unlisted' }],
  ['registered', { kind: 'registered', source: 'api' }],
  ["registered by Consul's API", { kind: 'registered', source: 'consul' }],
  ['registered by the file of members', { kind: 'registered', source: 'file' }],
  ['deregistered', { kind: 'deregistered', cause: 'request' }],
  ['deregistered: not in the file of members', { kind: 'deregistered', cause: 'file' }],
  ['deregistered: DOWN for as long as its registration allows', { kind: 'deregistered', cause: 'expiry' }],
  ['a check was added', { kind: 'checks-changed', change: 'added' }],
  ['a check was removed', { kind: 'checks-changed', change: 'removed' }],
  ['brought back by an operator', { kind: 'restored' }],
  ['its address is no longer taken', { kind: 'address-freed' }],
  ['no other service answers at its address any more', { kind: 'address-verified' }],
  ['no longer excluded', { kind: 'included' }],
  ['has shown its token', { kind: 'token-shown' }],
  ['its environment is judged again, because the rules have changed', { kind: 'rejudged' }],
  ['most of those that it protected are back', { kind: 'most-back' }],
  ['nobody is left to protect', { kind: 'none-suspected' }],
  ['gossip: it runs, and no coordinator has admitted it yet', { kind: 'gossip', news: 'runs' }],
  ['gossip: other members cannot reach it', { kind: 'gossip', news: 'unreachable' }],
  ['gossip: it said that it leaves', { kind: 'gossip', news: 'leaves' }],
  ['it was so when this coordinator caught up', { kind: 'caught-up' }],
];

export const LAST_WORDS = '; last words: ';
export const STUCK = 'a consumer is stuck';
export const UNCHECKED = 'it has not passed its checks yet';
export const HEAP_GUESS = 'it probably ran out of heap: ';
export const OOM_GUESS = 'the kernel may have killed it (OOM): ';
export const MIB = 2 ** 20;
export const NUMBERS = ['', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];

export const UNANSWERED = { refused: 'process is gone: ', stalled: 'process does not run: ', silent: '' } as const;

export const ORDERS: Readonly<Record<OperatorAction, string>> = {
  cordon: 'cordoned',
  uncordon: 'uncordoned',
  drain: 'drained',
  evict: 'evicted',
  forget: 'forgotten',
  adopt: 'adopted',
};

export const CONNECT_ERRORS: Readonly<Record<Unreached['why'], string>> = {
  'no-name': 'its name leads to no address',
  refused: 'nobody listens there',
  timeout: 'nobody answers there',
  unreachable: 'no way leads there',
};

/** `#` stands for the reading. */
export const SYMPTOMS: Readonly<Record<Exclude<Symptom['kind'], 'check'>, readonly [exact: string, vague: string]>> = {
  cpu: ['its CPU is # busy', 'its CPU is busy'],
  hostCpu: ['the CPU of its host is # busy', 'the CPU of its host is busy'],
  speed: ['', 'it answers much slower than the others'],
  memory: ['it uses # of its memory', 'its memory is nearly full'],
  errors: ['# of its operations fail', 'many of its operations fail'],
  eventLoop: ['its event loop is late by #', 'its event loop is late'],
  moving: ['', 'its event loop is blocked'],
  heartbeat: ['', 'its heartbeats are irregular'],
  served: ['', 'gateways cannot connect to it'],
};

export const FIXED_EXITS = {
  'heap-limit': "it reached V8's heap limit",
  'oom-kill': 'the kernel killed it for lack of memory (OOM kill)',
  'run-silent': 'it stopped reporting before its end, so it was probably killed: for lack of memory, or at a deadline',
} as const;

/** The name of the resource follows the first phrase. */
export const EVICTIONS: Readonly<Record<Extract<Exit, { kind: 'pod-evicted' }>['cause'], string>> = {
  'node-pressure': 'its pod was evicted, because its node was low on ',
  'storage-limit': 'its pod was evicted for exceeding its limit of local storage',
  unknown: 'its pod was evicted',
  preemption: 'its pod was preempted by one of higher priority',
  taint: 'its pod was evicted for a taint of its node',
  api: 'its pod was evicted through the API, as by a drain',
  'node-gone': 'its node no longer exists',
  kubelet: 'the kubelet ended its pod',
};
