/** Plays a sequence through the real cores, and records the verdicts and what receivers hear. */
import type { Problem, SilenceRequest } from '@muster/contracts';
import {
  beginSilence,
  edited,
  EMPTY_PROBLEM_STATE,
  listed,
  type ProblemState,
  Routing,
  step,
  StepState,
  withPresent,
  withSilences,
} from '@muster/problems';
import { SeededRandom } from '../seeded-random.js';
import { unixMsOf } from '../week/calendar.js';
import { Notifier, SETTINGS } from './notifier.js';
import { createReceivers, type Receiver } from './receivers.js';
import { type Action, findKey, isFault, RECEIVER_NAMES, type Sequence } from './sequence.js';
import { Shop } from './shop.js';

/** The calm time before the first step, in which the baselines are learned: ten minutes in ever shorter steps. */
export const CALM_STEPS_SECONDS = [...Array.from({ length: 14 }, () => 40), 20, 10, 5, 5];
export const CALM_SECONDS = CALM_STEPS_SECONDS.reduce((sum, seconds) => sum + seconds);
export const FACTS = { brakes: [], kafkas: [], bus: null, minMembers: {}, graceMs: 60_000 };
const BILLING_KINDS: ReadonlySet<Action['kind']> = new Set(['database', 'second-name', 'consumers', 'job']);

/** An acknowledgement or expectation that was accepted. */
export interface GivenSilence {
  readonly second: number;
  readonly problem: Problem;
}

/** All seconds count from the first step. */
export interface Run {
  readonly sequence: Sequence;
  /** By second: the problems that have not closed yet, also those that are over or merged. */
  readonly problems: readonly (readonly Problem[])[];
  readonly receivers: readonly Pick<Receiver, 'name' | 'route' | 'heard'>[];
  readonly silences: readonly GivenSilence[];
}

/** Most happens in the first seconds after a step. */
const chooseTickSeconds = (ageSeconds: number): number => (ageSeconds < 10 ? 2 : 5);

export interface PlayOptions {
  /** Ends a step early once somebody is paged. */
  readonly endsAtPage?: boolean;
  /** Gets the result of each stage, before the findings are compared with the stored problems. */
  readonly onStages?: StepState['onStages'];
}

export function playSequence(sequence: Sequence, { endsAtPage = false, onStages }: PlayOptions = {}): Run {
  const player = new Player(sequence, onStages);
  for (const seconds of CALM_STEPS_SECONDS) player.advance(seconds);
  const problems: (readonly Problem[])[] = [[]];
  for (const action of sequence.steps) {
    player.act(action);
    for (let age = 0; age < action.thenSeconds;) {
      const seconds = Math.min(sequence.isEverySecond ? 1 : chooseTickSeconds(age), action.thenSeconds - age);
      age += seconds;
      player.advance(seconds);
      for (let skipped = 1; skipped < seconds; skipped++) problems.push(problems.at(-1)!);
      problems.push(player.evaluate());
      if (endsAtPage && player.hasPaged) break;
    }
  }
  const receivers = player.notifiers.map(({ receiver: { name, route, heard } }) => ({
    name,
    route,
    heard: heard.map((entry) => ({ ...entry, second: entry.second - CALM_SECONDS })),
  }));
  return { sequence, problems, receivers, silences: player.silences };
}

class Player {
  readonly notifiers = createReceivers().map((receiver) => new Notifier(receiver));
  readonly silences: GivenSilence[] = [];
  private readonly stepState = new StepState();
  private readonly shop: Shop;
  private stored = EMPTY_PROBLEM_STATE;
  private now = 0;
  private leadsSince = 0;

  constructor(sequence: Sequence, onStages: StepState['onStages']) {
    this.stepState.onStages = onStages;
    const hasBilling = sequence.steps.some(({ kind }) => BILLING_KINDS.has(kind));
    const random = new SeededRandom(sequence.seed).fork('requests');
    this.shop = new Shop({ ...sequence, hasBilling }, random, (input) => step(this.stepState, input));
  }

  get hasPaged(): boolean {
    return this.notifiers.some(({ receiver }) => receiver.heard.some(({ isPage }) => isPage));
  }

  private get current(): ProblemState {
    return withPresent(this.stored, this.stepState.present);
  }

  advance(seconds: number): void {
    this.shop.play({ from: this.now, until: this.now + seconds });
    this.now += seconds;
  }

  /** One tick of the leader. Returns its problems. */
  evaluate(): readonly Problem[] {
    const { now: second, notifiers } = this;
    const nowUnixMs = unixMsOf(second);
    const facts = { ...FACTS, ...this.shop.facts, sinceUnixMs: unixMsOf(this.leadsSince) };
    const context = { nowUnixMs, closeAfterMs: SETTINGS.closeAfterMs, receivers: RECEIVER_NAMES };
    const edits = step(this.stepState, { kind: 'tick', nowMs: 1000 * second, facts, stored: this.stored, ...context });
    if (edits.length > 0) this.stored = edited(this.stored, edits);
    if (this.stored.open.length + this.stored.told.length === 0) return [];
    const current = withSilences(this.current, nowUnixMs);
    const routed = notifiers.map((notifier) => notifier.routed);
    const routing = new Routing(routed, current, { members: facts.members, groups: facts.groups, nowUnixMs });
    for (const notifier of notifiers) {
      const select = (problem: Problem) => routing.select(notifier.receiver.name, problem);
      this.stored = notifier.serve({ second, stored: this.stored, current, select });
    }
    return current.open;
  }

  act(action: Action): void {
    if (isFault(action)) return this.shop.breakPart(action);
    switch (action.kind) {
      case 'repair':
        return this.shop.repair(action.part);
      case 'release':
        return this.shop.beginRelease();
      case 'second-name':
        return this.shop.useSecondName();
      case 'ack':
      case 'expect':
        return this.silenceWorstProblem(action.kind);
      case 'maintenance':
        return void this.request({ kind: 'maintenance', key: findKey(action.part), forMs: 1000 * action.seconds });
      case 'mute':
        return this.mute(findKey(action.part), action.seconds);
      case 'election':
        return this.elect();
      case 'refuse-messages':
      case 'lose-answers':
        for (const notifier of this.notifiers)
          if (notifier.receiver.name === action.receiver)
            notifier.outage = { kind: action.kind, until: this.now + action.seconds };
    }
  }

  /** Every coordinator hears all heartbeats, so the next leader has the same reports. */
  private elect(): void {
    step(this.stepState, { kind: 'election' });
    this.leadsSince = this.now;
    for (const notifier of this.notifiers) notifier.handOver();
  }

  private mute(key: string, seconds: number): void {
    const mute = { key, untilUnixMs: unixMsOf(this.now + seconds), reason: 'muted by an operator' };
    this.stored = edited(this.stored, [{ kind: 'mute', mute }]);
  }

  private silenceWorstProblem(kind: 'ack' | 'expect'): void {
    const [problem] = listed(this.current, unixMsOf(this.now)).problems;
    if (problem === undefined) return;
    const { key, symptoms = [] } = problem;
    const symptomIds = symptoms.length > 0 ? symptoms.map(({ id }) => id) : [undefined];
    const requests: SilenceRequest[] =
      kind === 'ack'
        ? [{ kind: 'acknowledged', key }]
        : symptomIds.map((symptom) => ({ kind: 'expected', key, symptom }));
    if (requests.every((request) => this.request(request)))
      this.silences.push({ second: this.now - CALM_SECONDS, problem });
  }

  /** Returns whether it was accepted. */
  private request(request: SilenceRequest): boolean {
    const outcome = beginSilence(this.current, request, unixMsOf(this.now));
    if ('refused' in outcome) return false;
    this.stored = edited(this.stored, outcome.edits);
    return true;
  }
}
