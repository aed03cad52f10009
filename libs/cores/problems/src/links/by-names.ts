/** Links crashes and failing checks to the server or service that they name. */
import {
  addressIn,
  ANSWERS_AGE_MS,
  CLEAR_SHARE,
  CRASH_RECENT_MS,
  type Crashes,
  RESTART_MS,
  SETTLING_MS,
  type Target,
  TOGETHER_MS,
} from '@muster/reports';
import { type Facts, serviceKey, type Watched } from '../input/facts.js';
import { checkErrorIdOf, checkOf, lastWordsOf, mentionIn, mentionOfCheck, mentionOfCrash } from '../input/prose.js';
import { callCountOf, failedCallsOf, slowCallsOf } from '../symptoms/of-calls.js';
import { type CrashSymptom, only, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Explainer, Graph } from './graph.js';

/** The text decides only where the agent could not link the error, as in a bundle, or without the preload before its start. */
export const mayBeOfServer = (crash: Crashes): boolean =>
  crash.via
    ? ['connect', 'timeout', 'auth', 'overload'].includes(crash.class ?? '')
    : crash.isDeliberate === true || (crash.class !== 'bug' && mentionOfCrash(crash).isOfConnection);

/** A crash counts until its member serves again, or fails in another way. */
function isCurrent({ crash, service }: CrashSymptom, { reports }: Facts): boolean {
  const { nodeId, isAtStart, lastAgoMs, via } = crash;
  const member = service.all.find((one) => one.nodeId === nodeId);
  const words = member?.status === 'DOWN' ? lastWordsOf(member) : reports?.earlierLastWords(nodeId);
  // The exit report may come after the verdict, or before it.
  const isOfThisProcess = lastAgoMs <= (reports?.ageMs(nodeId) ?? 0);
  return isAtStart || isOfThisProcess || (via || crash.isDeliberate ? Boolean(words) : mentionIn(words).isOfConnection);
}

/** `known`: the URLs that are called or checked. */
function urlNamedBy({ crash }: CrashSymptom, known: readonly string[]): string | undefined {
  const { via, targets } = crash;
  if (via) return known.find((one) => (addressIn(one)?.place ?? one) === addressIn(via)?.place) ?? via;
  const { among, place } = mentionOfCrash(crash);
  return among(targets) ?? among(known) ?? (place && `tcp://${place}`);
}

/** Programs exit when a server that they need is away. Returns the only one of its servers that has failed just before. */
function urlFailingWith(
  { crash, service, sinceUnixMs }: CrashSymptom,
  graph: Graph,
  { past, topology }: Context,
): string | undefined {
  const failing = crash.targets.filter((url) => {
    const key = topology.targetAt(url, service)?.key ?? '';
    const problem = past.problems.find(
      (one) => one.key === key && one.affected?.some((it) => it.key === serviceKey(crash.service)),
    );
    const [symptom] = only('dependency', graph.materialOn(key));
    const beganUnixMs = problem?.openedAtUnixMs ?? symptom?.sinceUnixMs ?? Infinity;
    return (
      key.startsWith('dependency/') &&
      !url.startsWith('http') &&
      sinceUnixMs - beganUnixMs > -SETTLING_MS &&
      sinceUnixMs - beganUnixMs < TOGETHER_MS
    );
  });
  return failing.length === 1 ? failing[0] : undefined;
}

/** Whether the target works: a caller has had answers since these crashes began, and no caller fails. */
export const works = (target: Target | undefined, crashes: readonly CrashSymptom[]): boolean =>
  crashes.some(({ crash }) => (crash.isAtStart ? crash.firstAgoMs : crash.lastAgoMs) >= ANSWERS_AGE_MS) &&
  target?.failing.length === 0 &&
  target.calls.some(({ n, old, failures }) => n > (failures?.failed ?? 0) && !old && !failures?.streak);

export const byLastWords: Explainer = (graph, context) => {
  const { facts, topology } = context;
  const crashes = graph.unlinked('crash').filter((one) => mayBeOfServer(one.crash) && isCurrent(one, facts));
  if (crashes.length === 0) return;
  const keys = topology.keysByUrl();
  const known = [...new Set([...keys.keys(), ...crashes.flatMap(({ crash }) => crash.targets)])];
  const named = crashes.flatMap((symptom) => {
    const url =
      (symptom.crash.isDeliberate ? urlFailingWith(symptom, graph, context) : urlNamedBy(symptom, known)) ?? '';
    const key =
      topology.targetAt(url, symptom.service)?.key ?? keys.get(url) ?? topology.keyOfUnknown(url, symptom.service);
    return key === undefined || key === symptom.key ? [] : { symptom, url, key };
  });
  for (const [key, own] of Map.groupBy(named, (one) => one.key)) {
    const url = own.at(-1)?.url ?? '';
    const target = topology.targets.find((one) => one.key === key);
    for (const symptom of confirmed(
      Array.from(own, (one) => one.symptom),
      key,
      target,
      graph,
      context,
    )) {
      if (key.startsWith('dependency/') && graph.on(key).length === 0)
        graph.add({ kind: 'dependency', key, target, url, isMaterial: false, sinceUnixMs: symptom.sinceUnixMs });
      graph.link(symptom, standingFor(key, graph), symptom.crash.isDeliberate ? 'inferred' : 'named');
      for (const one of only('member', graph.ofMember(symptom.crash.nodeId)))
        if (!['marked', 'weak', 'not-ready'].includes(one.condition) && !graph.isUnlinked(symptom))
          graph.link(one, [symptom], 'consequence');
    }
  }
};

/**
 * The crashes that may be blamed on what they name. A single process that loses a connection is at fault itself. So is
 * one that stays down, or keeps crashing, while others use that server.
 */
function confirmed(
  own: CrashSymptom[],
  key: string,
  target: Target | undefined,
  graph: Graph,
  { past }: Context,
): CrashSymptom[] {
  if (graph.materialOn(key).length > 0) return own;
  const recent = own.filter(({ crash }) => crash.lastAgoMs < CRASH_RECENT_MS);
  if (!past.open.has(key) && (recent.length < 2 || key.startsWith('service/'))) return [];
  if (!works(target, own)) return own;
  const isDown = (nodeId: string): boolean =>
    only('member', graph.ofMember(nodeId)).some((one) => one.member.status === 'DOWN');
  return own.filter(({ crash }) => !crash.isAtStart && (!isDown(crash.nodeId) || crash.lastAgoMs < RESTART_MS));
}

const standingFor = (key: string, graph: Graph): Symptom[] =>
  graph.on(key).filter(({ kind, isMaterial }) => kind === 'dependency' || (isMaterial && kind !== 'slow'));

/** A check belongs to the call on which it fails. Without one, to what it mentions, if that is fully down. */
export const byChecks: Explainer = (graph, { facts, topology }) => {
  const failing = graph.unlinked('member').filter(({ member }) => checkOf(member) !== undefined);
  if (failing.length === 0) return;
  const keys = topology.keysByUrl();
  const urls = [...keys.keys()];
  const isDown = (key: string): boolean =>
    graph.materialOn(key).length > 0 && !(topology.serviceAt(key)?.servingCount ?? 0);
  for (const [, own] of Map.groupBy(failing, ({ member }) => checkErrorIdOf(member))) {
    const mentioned = own[0] && keys.get(mentionOfCheck(own[0].member).among(urls) ?? '');
    for (const symptom of own) {
      const calls = callsOfCheck(symptom.member, graph, facts);
      const key = [mentioned ?? '', serviceKey(checkOf(symptom.member) ?? '')].find(
        (one) => one !== symptom.key && isDown(one),
      );
      graph.link(symptom, calls ? [calls] : standingFor(key ?? '', graph), 'named');
    }
  }
};

function callsOfCheck(member: Watched, graph: Graph, { reports }: Facts): Symptom | undefined {
  const own = graph
    .callsOf(member.nodeId)
    .filter(
      ({ calls }) =>
        calls.failures?.streak || failedCallsOf(calls) + slowCallsOf(calls) >= CLEAR_SHARE * callCountOf(calls),
    );
  const { among, repeats } = mentionOfCheck(member);
  const url =
    reports?.of(member)?.failedChecks.find(({ via }) => own.some(({ calls }) => calls.to === via))?.via ??
    own.find(({ calls }) => repeats(calls.failures))?.calls.to ??
    among(own.map(({ calls }) => calls.to));
  return own.find(({ calls }) => calls.to === url)?.symptom;
}
