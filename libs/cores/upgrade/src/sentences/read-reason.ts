/** Reads the reasons that releases up to 2.0 wrote. A sentence that is not known is kept as a text. */
import type { MemberStatus, Reason, ReasonOf } from '@muster/contracts';
import { keyOf, type Pattern, readBy, readMs } from './patterns.js';
import { FIXED_REASONS, LAST_WORDS, ORDERS, UNANSWERED } from './phrases.js';
import { readExit } from './read-exit.js';
import { findFault, findSymptom, readFault } from './read-fault.js';

const FIXED = new Map(FIXED_REASONS);

/** Finds each part by itself, because earlier releases and recordings without texts lack some. */
function readLoss(text = ''): Omit<ReasonOf<'silent'>, 'kind'> {
  const [, silence, phi] = /no (?:heart)?beat for ([\d.]+ s)(?: \(phi ([\d.]+)\))?/.exec(text) ?? [];
  const [, witnesses, probers] = /, as (.+?) saw,|, no answer to (.+)$/.exec(text) ?? [];
  return {
    seenBy: (witnesses ?? probers)?.split(', ') ?? [],
    hasHungUp: /its lane was closed|its host closed its lane|its connection broke/.test(text),
    silenceMs: readMs(silence),
    ...(phi !== undefined && { phi: Number(phi) }),
  };
}

/** The reasons that last words may follow. */
const ENDS: readonly Pattern<ReasonOf<'crashed' | 'stalled' | 'silent' | 'blocked' | 'restarted-unannounced'>>[] = [
  [
    /^((?:process is gone(?!: the check )|its connection broke, and nobody listens).*)$/s,
    ([text]) => ({ kind: 'crashed', ...readLoss(text) }),
  ],
  [
    /^(process does not run(?!: the check ).*)$/s,
    ([text]) => {
      const { hasHungUp: _, ...loss } = readLoss(text);
      return { kind: 'stalled', ...loss };
    },
  ],
  [/^(no (?:heart)?beat for .*)$/s, ([text]) => ({ kind: 'silent', ...readLoss(text) })],
  [/^its main loop has not moved for ([\d.]+ s)/, ([blocked]) => ({ kind: 'blocked', forMs: readMs(blocked) })],
  [
    /^restarted without a word(?: while ([A-Z]+))?/,
    ([was = 'HEALTHY']) => ({ kind: 'restarted-unannounced', was: was as MemberStatus }),
  ],
];

const goneStatus = (status?: string): 'DOWN' | 'LEFT' => (status === 'LEFT' ? 'LEFT' : 'DOWN');

const OTHERS: readonly Pattern<Reason>[] = [
  [/^(\d+) beats in a row$/, ([beats]) => ({ kind: 'steady', beats: Number(beats) })],
  [/^stable for ([\d.]+ s)$/, ([period]) => ({ kind: 'stable', forMs: readMs(period) })],
  [
    /^health score (\d+(?:\.\d+)?)(?:: (.*))?$/s,
    ([score, weakness]) => {
      const scored = { kind: 'score', score: Number(score) } as const;
      if (weakness === undefined) return scored;
      const symptom = findSymptom(weakness);
      return symptom === undefined ? { ...scored, fault: readFault(weakness) } : { ...scored, symptom };
    },
  ],
  [
    /^(\w+) by (.*?)(?:: (.*?))?( \(kept\))?$/s,
    ([done, by = '', comment = '', kept]) => {
      const action = keyOf(ORDERS, done);
      const rest = { comment, ...(kept !== undefined && { isKept: true }) };
      if (by === 'its maintenance mode' && (action === 'cordon' || action === 'uncordon'))
        return { kind: 'maintenance', isOn: action === 'cordon', ...rest };
      return action && { kind: 'operator', action, by: by === 'an operator' ? '' : by, ...rest };
    },
  ],
  [
    /^its beats are lost again and again(?:, and (\d+) of (\d+) probes)?/,
    ([answered = 0, probes = 0]) => ({ kind: 'lossy', probes: Number(probes), answered: Number(answered) }),
  ],
  [
    /^(process [a-z ]+: |)the check (.*?) fails: (.*)$/s,
    ([prefix, name = '', detail = '']) => {
      const result = keyOf(UNANSWERED, prefix);
      return result && { kind: 'check-unanswered', result, name, detail };
    },
  ],
  [
    /^its address now belongs to (\S+?)(?:, a member of another service| of the service (.+))$/,
    ([takenBy = '', service]) =>
      service === undefined ? { kind: 'checks-void', takenBy } : { kind: 'address-taken', takenBy, service },
  ],
  [
    /^leaving, then (?:gone|silent for ([\d.]+ s))$/,
    ([silence]) => ({ kind: 'shut-down', ...(silence !== undefined && { silenceMs: readMs(silence) }) }),
  ],
  [
    /^replaced: (.+) has (\d+) HEALTHY members? without it$/,
    ([service = '', healthy]) => ({ kind: 'replaced', service, healthy: Number(healthy) }),
  ],
  [
    /^forgotten: (DOWN|LEFT), and (.+) has (\d+) HEALTHY members without it$/,
    ([status, service = '', healthy]) => ({
      kind: 'superseded',
      status: goneStatus(status),
      service,
      healthy: Number(healthy),
    }),
  ],
  [
    /^forgotten: (DOWN|LEFT), and a new member needs its place among the (\d+) that are kept$/,
    ([status, membersMax]) => ({ kind: 'displaced', status: goneStatus(status), membersMax: Number(membersMax) }),
  ],
  [
    /^two processes beat under this node id, at (.+?) and (.+?)(?: \(both (\S+)\))?: give each its own node\.id$/,
    ([older = '', newer = '', sharedUrl]) => ({
      kind: 'duplicate-id',
      older,
      newer,
      ...(sharedUrl !== undefined && { sharedUrl }),
    }),
  ],
  [/^excluded: (.*)$/s, ([detail = '']) => ({ kind: 'excluded', detail })],
  [
    /^(\d+) of (\d+) members of (.+) are silent at once$/,
    ([silent, members, zone = '']) => ({
      kind: 'mass-silence',
      silent: Number(silent),
      members: Number(members),
      zone: zone === 'the cluster' ? null : zone,
    }),
  ],
];

export function readReason(text: string): Reason {
  const known = FIXED.get(text) ?? readBy(OTHERS, text) ?? readEnd(text);
  if (known !== undefined) return known;
  const fault = findFault(text);
  return fault === undefined ? { kind: 'text', text } : { kind: 'failing', fault };
}

function readEnd(text: string): Reason | undefined {
  const [verdict = '', ...lastWords] = text.split(LAST_WORDS);
  const end = readBy(ENDS, verdict);
  return end === undefined || lastWords.length === 0 ? end : { ...end, exit: readExit(lastWords.join(LAST_WORDS)) };
}
