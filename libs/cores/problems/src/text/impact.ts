/** Says in one sentence what users suffer, or that Muster sees no harm. */
import { asSentence, formatSeconds, formatShare, plain } from '@muster/explain';
import { formatWork, USELESS_MS } from '@muster/reports';
import { extractKeyName } from '../input/facts.js';
import type { Harm, HarmKind } from '../severity/harm.js';

const IMPACTS: Readonly<Record<HarmKind, (name: string, harm: Harm) => string>> = {
  blind: () => 'Muster cannot work as it should, so other harm may go unseen.',
  'no-member': (name) => `No member of ${name} is left to do this work.`,
  'requests-fail': (name, { failedShare = 0 }) => `${formatShare(failedShare)} of the requests of ${name} fail.`,
  'route-fails': (name, { route }) =>
    route ? asSentence(`${formatWork(route)} of ${name} mostly fails`) : `Most work of ${name} fails.`,
  'requests-rejected': (name, { route }) =>
    `Requests to ${route ? `${route} of ` : ''}${name} that used to succeed no longer do.`,
  'connections-reset': (name) => `New connections to ${name} are reset. Muster cannot count those requests.`,
  'no-traffic': (name) => `The users of ${name} do not reach it.`,
  'work-hangs': (name) => `Work of ${name} hangs.`,
  'only-stalling': (name) => `Requests to ${name} wait while it stalls, and gateways have no other member to use.`,
  'too-slow': (name) => `Much work of ${name} takes over ${formatSeconds(USELESS_MS)}.`,
  'messages-lost': (name) => `Messages of ${name} do not arrive.`,
  'writes-lost': (name) => `Database writes of ${name} are lost, although its work is reported as done.`,
  'consumers-stopped': (name) => `The messages for ${name} are not handled.`,
  'job-undone': () => 'The job does not get done.',
  'below-minimum': (name) => `There are fewer members of ${name} than it needs.`,
  unobserved: (name) => `Not known, because no work of ${name} is observed.`,
  'some-fail': (name, { key }) => (key.startsWith('service/') ? `Some work of ${name} fails.` : 'Its runs fail.'),
  'some-refused': (name) => `Some requests of ${name} end in 4xx while its calls fail.`,
  'errors-caught': (name) => `Work of ${name} is reported as done, but its results may be wrong.`,
  'output-stopped': (name) => `Unless this is intended, the steps after ${name} do not happen.`,
  'less-traffic': (name) => `Unless ${name} was retired, its users do not reach it.`,
  lag: (name) => `The messages for ${name} are handled late.`,
  slow: (name) => `Work of ${name} is slower than usual, and gets done.`,
  'reserve-lost': (name) =>
    `${name} still serves, with less reserve. Muster cannot see requests that reach no working member.`,
  'not-known': (name) => `Not known, because no work of ${name} is observed.`,
  'less-seen': () => 'Muster sees less than usual, so it may miss some harm.',
  none: () => 'No request is seen to fail.',
};

export function formatImpact(harm: Harm): string {
  const name = harm.key.startsWith('group/') ? `the group ${extractKeyName(harm.key)}` : extractKeyName(harm.key);
  return plain(IMPACTS[harm.kind](name, harm));
}
