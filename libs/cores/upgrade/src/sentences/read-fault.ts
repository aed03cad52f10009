/** Reads the details of marks, and the symptoms, that releases up to 2.0 wrote. */
import type { FaultDetail, Symptom } from '@muster/contracts';
import { stuckFaultOf } from '@muster/wording';
import { readConsumerVerdict } from './consumer-verdict.js';
import { keyOf, type Pattern, readBy, readMs, readNumber, readShare } from './patterns.js';
import { CONNECT_ERRORS, NUMBERS, SYMPTOMS } from './phrases.js';

const readOthers = (count = ''): number => (NUMBERS.includes(count) ? NUMBERS.indexOf(count) : readNumber(count));

const FAULTS: readonly Pattern<FaultDetail>[] = [
  [/^it fails the check (.*?)(?:: (.*))?$/s, ([name = '', detail = '']) => ({ kind: 'check', name, detail })],
  [/^it has not passed its checks yet$/, () => ({ kind: 'unchecked' })],
  [
    /^a consumer is stuck(?:: (.*))?$/s,
    ([detail = '']) => stuckFaultOf({ detail, verdict: readConsumerVerdict(detail) }),
  ],
  [
    /^it (?:failed|answered) (\d+%) of ([\d,]+) (?:operations?|requests? with (\d+)) in the last (\d+ s)(?:; the other (?:(\S+) )?(\d+%))?$/,
    ([share, count, status, window, others, theirShare]) => ({
      kind: 'errors',
      share: readShare(share),
      count: readNumber(count),
      ...(status !== undefined && { status: Number(status) }),
      windowMs: readMs(window),
      ...(theirShare !== undefined && { peers: { members: readOthers(others), share: readShare(theirShare) } }),
    }),
  ],
  [
    /^it needs ([\d.]+ \w+) for an answer; the other (?:(\S+) )?([\d.]+ \w+)$/,
    ([own, others, theirs]) => ({
      kind: 'slow',
      latencyMs: readMs(own),
      peers: { members: readOthers(others), latencyMs: readMs(theirs) },
    }),
  ],
  [
    /^([^\s,]+(?:, [^\s,]+){0,2}) cannot connect to (\S+): (.+)$/,
    ([names = '', url = 'it', phrase]) => {
      const why = keyOf(CONNECT_ERRORS, phrase);
      return why && { kind: 'unreached', by: names.split(', '), url: url === 'it' ? null : url, why };
    },
  ],
];

/** Undefined if the text is no sentence about a fault. */
export const findFault = (text: string): FaultDetail | undefined => readBy(FAULTS, text);

export const readFault = (text: string): FaultDetail => findFault(text) ?? { kind: 'text', text };

const TERMS = (Object.keys(SYMPTOMS) as (keyof typeof SYMPTOMS)[]).flatMap((kind): Pattern<Symptom>[] => {
  const [exact, vague] = SYMPTOMS[kind];
  const read = kind === 'eventLoop' ? readMs : readShare;
  const measured: Pattern<Symptom> = [
    new RegExp(`^${exact.replace('#', String.raw`([\d.]+(?:%| \w+))`)}$`),
    ([reading]) => ({ kind, reading: read(reading) }),
  ];
  return [[new RegExp(`^${vague}$`), () => ({ kind, reading: null })], ...(exact === '' ? [] : [measured])];
});
const CHECK: Pattern<Symptom> = [
  /^(?:a check|the check "(.*?)") fails(?:: (.*))?$/s,
  ([name = '', detail = '']) => ({ kind: 'check', name, detail }),
];

export const findSymptom = (text: string): Symptom | undefined => readBy([CHECK, ...TERMS], text);
