/** `npm run drill:hour`: the whole product under load, with faults from a seed. `judge.ts` says what has to hold. */
import { randomInt } from 'node:crypto';
import { appendFileSync, mkdirSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { messageOf, withinMs } from '@muster/base';
import { furnish, until } from '@muster/test-cluster';
import { Sender, SERVICE } from '../brokers/sender.js';
import { printLine } from '../progress.js';
import { SHOP } from '../corpus/applications/shop.js';
import { senderTo, Traffic } from '../corpus/play/traffic.js';
import { type Finding, judge, type MadeFault, noBystanderBlamed, type Seen, timeOf, missingClosings } from './judge.js';
import { type Round, roundsOf } from './plan.js';
import { SERVICES, setStage, type Stage, USER } from './stage.js';
import { FAULTS } from './targets.js';
import { Visitor } from './visitor.js';
import { PRESENT, Watch } from './watch.js';

/** What is needed to explain a broken promise outlasts the drill there. */
const OUTPUT = join(tmpdir(), `muster-drill-${Date.now()}`);
const RECOVERY_MS_MAX = 180_000;
/** A problem that has come and gone closes up to ten minutes after its end. */
const SETTLING_MS_MAX = 960_000;
/** Each partition in a post costs requests at all three brokers. At this rate two cores have room left for restarts. */
const SEND_RATE = { pauseMs: 1000, sourcesPerPost: 2 };
const WAITS_EVERY_MS = 500;
const BREACHES_SHOWN = 10;
const FAILURE_CHARS_SHOWN = 200;
const OUTPUT_CHARS_SHOWN = 2000;

const say = (text: string, atUnixMs = Date.now()): void => printLine(`${timeOf(atUnixMs)} ${text}`);

/** Resolves with the exit code. */
export async function hour({
  minutes,
  seed = randomInt(1_000_000),
}: {
  minutes: number;
  seed?: number;
}): Promise<number> {
  furnish();
  mkdirSync(OUTPUT);
  say(`seed ${seed}; starting; memory samples and recordings go to ${OUTPUT}`);
  const stage = await setStage();
  try {
    const findings = judge(await drill(stage, roundsOf(seed, stage.targets), minutes));
    console.log([`\nseed ${seed}, ${minutes} minutes`, ...findings.flatMap(linesOf)].join('\n'));
    return findings.some(({ outcome }) => outcome === 'broken') ? 1 : 0;
  } catch (error) {
    for (const { name, member } of stage.targets)
      if (member !== undefined && messageOf(error).includes(name))
        printLine(`${name} said: ${member.output.slice(-OUTPUT_CHARS_SHOWN)}`);
    throw error;
  } finally {
    await stage.stop();
  }
}

function linesOf({ claim, outcome, basis, breaches }: Finding): string[] {
  const more = breaches.length > BREACHES_SHOWN ? [`and ${breaches.length - BREACHES_SHOWN} more`] : [];
  const label = { kept: 'kept', broken: 'BROKEN', open: 'not judged' }[outcome];
  const details = [...breaches.slice(0, BREACHES_SHOWN), ...more].map((line) => `${' '.repeat(14)}${line}`);
  return [`${label.padEnd(12)}${claim} (${basis})`, ...details];
}

/** Polls until `amiss` lists nothing. At the deadline, resolves with its last list. */
async function whatRemains(withinMsMax: number, amiss: () => Promise<readonly string[]>): Promise<readonly string[]> {
  let last: readonly string[] = [];
  const poll = async (): Promise<true | undefined> => {
    last = await amiss().catch((error: unknown) => [messageOf(error)]);
    return last.length === 0 || undefined;
  };
  return until('nothing to be amiss', withinMsMax, poll, 1000).then(
    () => [],
    () => last,
  );
}

async function insist(what: string, amiss: () => Promise<readonly string[]>): Promise<void> {
  const remains = await whatRemains(RECOVERY_MS_MAX, amiss);
  if (remains.length > 0) throw new Error(`not ${what} within ${RECOVERY_MS_MAX} ms: ${remains.join('; ')}`);
}

async function drill(stage: Stage, rounds: Iterator<Round, never>, minutes: number): Promise<Seen> {
  const watch = new Watch(stage);
  // One after the other, which a small machine survives.
  for (const program of stage.programs) {
    await program.start();
    if (program.member !== undefined) await insist('started', () => watch.membersNot(PRESENT, [program.name]));
  }
  await insist('healthy', () => watch.membersNot(['HEALTHY']));
  // What was said of members before all ran is no verdict on a fault.
  await watch.readChanges();
  watch.changes.length = 0;
  say(`${watch.members.length} members are HEALTHY`);
  const visitor = await Visitor.signIn(stage.gateways, USER, stage.password);
  const paths = [...SERVICES.map((service) => `/${service}/`), '/web/products/1', '/api/logs?limit=1'];
  const areServed = async (): Promise<string[]> => {
    for (const path of paths) for (const _ of stage.gateways) await visitor.ask(path);
    return [];
  };
  await insist('serving', areServed);
  const beganUnixMs = Date.now();
  setInterval(() => watch.sampleWaits(), WAITS_EVERY_MS).unref();
  const done = new AbortController();
  const asking = Promise.all(paths.map((path) => visitor.keepAsking(path, done.signal)));
  const sender = new Sender((records) => visitor.ask('/api/logs', records), SEND_RATE);
  await insist('storing', () => Promise.resolve(sender.acknowledged > 0 ? [] : [String(sender.failures.at(-1))]));
  const customers = new Traffic(SHOP, senderTo({ webUrls: () => stage.webUrls }));
  const faults: MadeFault[] = [];
  for (const endMs = performance.now() + minutes * 60_000; performance.now() < endMs;) {
    const [failedBefore, notifiedBefore] = [visitor.failures.length, watch.notifications.length];
    faults.push(...(await play(stage, watch, rounds.next().value)));
    sayFailures(visitor.failures.slice(failedBefore));
    const notifications = watch.notifications.slice(notifiedBefore);
    for (const { change, key, title, openedAtUnixMs, receivedUnixMs } of notifications)
      say(`  ${change} ${key} of ${timeOf(openedAtUnixMs)}: ${title}`, receivedUnixMs);
    if (noBystanderBlamed({ notifications, faults }).outcome === 'broken')
      say(`  ${await watch.record(join(OUTPUT, `${Date.now()}.jsonl.gz`)).catch(messageOf)}`);
  }
  say('no more faults; waiting until all is well');
  done.abort();
  await withinMs(Promise.all([asking, sender.stop()]), RECOVERY_MS_MAX);
  const ending = await settle(watch, visitor, sender.acknowledged);
  customers.stop();
  await watch.readChanges();
  const { members, changes, memory, waits, notifications } = watch;
  const failures = visitor.failures.filter(({ sentUnixMs }) => sentUnixMs >= beganUnixMs);
  return {
    members,
    faults,
    changes,
    crashes: stage.targets.flatMap(({ crashes = [] }) => crashes),
    memory,
    waits,
    notifications,
    ...ending,
    requests: { answered: visitor.answered, failures },
  };
}

async function play({ targets }: Stage, watch: Watch, { faults, holdMs, restMs }: Round): Promise<MadeFault[]> {
  const steps = faults.map(({ target, kind }) => ({
    ...FAULTS[kind],
    on: targets.find(({ name }) => name === target)!,
  }));
  const names = faults.map(({ kind, target }) => `${kind} ${target}`).join(', ');
  say(`${names} for ${(holdMs / 1000).toFixed(1)} s; load average ${loadavg()[0]?.toFixed(1)}`);
  const beganUnixMs = Date.now();
  for (const { begin, on } of steps) await begin(on);
  await pause(holdMs);
  const endedUnixMs = Date.now();
  await Promise.all(steps.map(async ({ end, on }) => end(on)));
  for (const { on } of steps) await on.recovered?.();
  await insist('recovered', () => watch.away());
  const recoveredUnixMs = Date.now();
  await pause(restMs);
  appendFileSync(
    join(OUTPUT, 'memory.jsonl'),
    watch
      .sampleMemory()
      .map((one) => `${JSON.stringify(one)}\n`)
      .join(''),
  );
  for (const { nodeId, status, reason, atUnixMs } of await watch.readChanges()) {
    if (status !== 'SUSPECT' && status !== 'DOWN') continue;
    say(`  ${nodeId} ${status}: ${reason}`, atUnixMs);
    if (status === 'DOWN' || faults.some(({ target }) => target === nodeId)) continue;
    // Its own log says whether it really stood still.
    const output = targets.find(({ name }) => name === nodeId)?.member?.output ?? '';
    printLine(`${nodeId} was not harmed, and said: ${output.slice(-OUTPUT_CHARS_SHOWN)}`);
  }
  say(`  all worked again ${((recoveredUnixMs - endedUnixMs) / 1000).toFixed(1)} s after the end`, recoveredUnixMs);
  return faults.map((fault) => ({ ...fault, beganUnixMs, endedUnixMs, recoveredUnixMs }));
}

function sayFailures(failures: Seen['requests']['failures']): void {
  for (const [first, ...more] of Map.groupBy(failures, ({ what }) => what.split(': ')[0]).values())
    say(`  ${more.length + 1} failed, first ${first!.what.slice(0, FAILURE_CHARS_SHOWN)}`, first!.sentUnixMs);
}

async function settle(
  watch: Watch,
  visitor: Visitor,
  acknowledged: number,
): Promise<Pick<Seen, 'records' | 'unsettled'>> {
  const unsettled = async (): Promise<string[]> => [
    ...(await watch.membersNot(['HEALTHY'])),
    ...(await watch.openProblems()),
  ];
  const count = async (): Promise<Seen['records']> => {
    const { count: stored } = JSON.parse(await visitor.ask(`/api/logs/count?service=${SERVICE}`)) as { count: number };
    return { acknowledged, stored, unread: await watch.unread() };
  };
  await whatRemains(SETTLING_MS_MAX, async () => {
    const { stored, unread } = await count();
    const behind = stored < acknowledged || unread > 0 ? ['records wait'] : [];
    return [...behind, ...(await unsettled()), ...missingClosings(watch.notifications)];
  });
  return { records: await count(), unsettled: await unsettled() };
}
