/** The simulated parts of the gossip benchmark. Their results depend on the seed, and not on the machine. */
import {
  coordinateErrors,
  crashKnownMs,
  falseAlarms,
  feedDamagedPackets,
  losses,
  pairedRuns,
  propagation,
  quietBytesPerSecond,
  settingsOf,
} from '@muster/simulation';
import { printProgress } from '../progress.js';
import { type BenchResult, spread } from '../report.js';

const SEED = 1;
const QUIET_SECONDS = 180;
const ZONES = 5;
const FLAT = { flatMembersMax: Infinity };

const seeds = (count: number): number[] => Array.from({ length: count }, (_, at) => SEED + at);
const sum = (values: readonly number[]): number => values.reduce((all, value) => all + value, 0);

/** Above 500 members, once with relays and once without. */
export function atScale(members: number): BenchResult[] {
  printProgress(`gossip: simulating ${members} members`);
  const changes = Math.min(300, Math.ceil(100_000 / members));
  return (members > 500 ? [{}, FLAT] : [FLAT]).flatMap((settings) => {
    const scale = { members, zones: ZONES, seed: SEED, settings };
    const { timesMs, crossZoneShare, isSampled } = propagation(scale, changes);
    const row = {
      case: `${members} simulated, ${settings === FLAT ? 'flat' : 'relays'}${isSampled ? ', sampled lists' : ''}`,
      n: changes,
    };
    const results: BenchResult[] = [
      { ...row, metric: 'change, until all know', unit: 'ms', ...spread(timesMs) },
      { ...row, metric: 'bytes that cross zones', unit: '%', value: 100 * crossZoneShare },
    ];
    if (isSampled) return results;
    const value = quietBytesPerSecond(scale, QUIET_SECONDS);
    return [...results, { ...row, metric: 'sent by a quiet member', unit: 'B/s', n: members, value }];
  });
}

export function lostZone(): BenchResult[] {
  return [{}, FLAT].flatMap((settings) => {
    const { hostMs, zoneMs } = losses({ members: 650, zones: ZONES, seed: SEED, settings });
    const row = { case: `650 simulated, ${settings === FLAT ? 'flat' : 'relays'}`, unit: 'ms', n: 1 };
    return [
      { ...row, metric: 'host lost, until all know', value: hostMs },
      { ...row, metric: 'zone lost, until all know', value: zoneMs },
    ];
  });
}

export function withFanout(fanout: number): BenchResult[] {
  const { timesMs, burstBytesPerSecond } = propagation({ members: 100, seed: SEED, settings: { fanout } }, 100);
  const row = { case: `100 simulated, fanout ${fanout}`, n: timesMs.length };
  return [
    { ...row, metric: 'change, until all know', unit: 'ms', ...spread(timesMs) },
    { ...row, metric: 'sent in the first 0.5 s', unit: 'B/s', value: burstBytesPerSecond },
  ];
}

export function slowMembers(): BenchResult[] {
  return [false, true].flatMap((isPlain) => {
    const runs = seeds(3).map((seed) =>
      falseAlarms({ members: 128, seed, settings: isPlain ? { deafWaitMs: 0 } : {} }),
    );
    const row = {
      case: '128 simulated',
      unit: 'count',
      n: runs.length,
      ...(isPlain ? { peer: 'plain Lifeguard' } : {}),
    };
    return (['suspicions', 'failures'] as const).map((kind) => ({
      ...row,
      metric: `false ${kind}, a quarter slow`,
      value: sum(runs.map((run) => run[kind])),
    }));
  });
}

export function coordinates(): BenchResult[] {
  const errors = coordinateErrors({ members: 50, seed: SEED }, 300).map((share) => 100 * share);
  return [{ case: '50 simulated', metric: 'error of estimated round trips', unit: '%', ...spread(errors) }];
}

export function withCoordinator(): BenchResult[] {
  printProgress('gossip: the fault matrix without and with gossip');
  const runs = seeds(2).flatMap((seed) => pairedRuns(settingsOf(seed), 5));
  const row = { case: 'fault matrix, two members lie', unit: 'count', n: runs.length };
  const mistakes = (['wrongDowns', 'wrongSuspects'] as const).flatMap((kind) => {
    const metric = kind === 'wrongDowns' ? 'false DOWN' : 'false SUSPECT';
    return [
      { ...row, metric, value: sum(runs.map(({ withGossip }) => withGossip[kind])) },
      { ...row, metric, value: sum(runs.map(({ plain }) => plain[kind])), peer: 'without gossip' },
    ];
  });
  const crashes = (['process', 'host'] as const).flatMap((how) =>
    [true, false].map((spreads) => ({
      case: '20 simulated',
      metric: `${how} lost, until all know`,
      unit: 'ms',
      ...spread(seeds(20).map((seed) => crashKnownMs(settingsOf(seed), how, spreads))),
      ...(spreads ? {} : { peer: 'gossip alone' }),
    })),
  );
  const value = runs.filter(({ isSame }) => isSame).length;
  return [{ ...row, metric: 'runs that gossip did not change', value }, ...mistakes, ...crashes];
}

/** A crash of the member ends the benchmark. */
export function damaged(packets: number): BenchResult[] {
  printProgress(`gossip: ${packets} damaged packets`);
  const { refused, members } = feedDamagedPackets(packets, SEED);
  const row = { case: 'damaged packets', unit: 'count', n: packets };
  return [
    { ...row, metric: 'refused with a reason', value: refused },
    { ...row, metric: 'others known afterwards (limit 500)', value: members - 1 },
  ];
}
