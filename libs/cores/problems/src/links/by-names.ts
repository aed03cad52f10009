/**
 * Links crashes and failing health checks to the server or service that their errors name. The error with which a
 * process has crashed is called its last words.
 */
import {
  addressIn,
  ANSWERS_AGE_MS,
  CLEAR_SHARE,
  type Crashes,
  RECENT_MS,
  RESTART_MS,
  SETTLING_MS,
  type Target,
  TOGETHER_MS,
} from '@muster/reports';
import { type Facts, buildServiceKey, type Watched } from '../input/facts.js';
import { identifyCheckError, parseCheckError, parseLastWords } from '../input/prose.js';
import { readFailedCheck, readLastWords } from '../input/reasons.js';
import { countCalls, countFailedOrSlowCalls } from '../symptoms/of-calls.js';
import { type Condition, type CrashSymptom, filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Graph } from './graph.js';

/**
 * A member with one of these conditions is running, so an earlier crash of the member does not explain the condition.
 */
const RUNNING_CONDITIONS: readonly Condition[] = ['marked', 'weak', 'not-ready'];

/**
 * True if a server may have caused the crash. The error text is consulted only if the agent could not tie the error to
 * a call, which happens in bundled programs and in programs that start without the agent's preload.
 */
export function mayBeOfServer(crash: Crashes): boolean {
  if (crash.via) return ['connect', 'timeout', 'auth', 'overload'].includes(crash.class ?? '');
  return crash.isDeliberate === true || (crash.class !== 'bug' && parseLastWords(crash.lastWords).isOfConnection);
}

/**
 * True if the crash still explains the state of its member. The crash stops explaining that state when the member
 * serves again, or fails in a different way.
 */
function isCurrent({ crash, service }: CrashSymptom, { reports }: Facts): boolean {
  const { nodeId, isAtStart, lastAgoMs, via } = crash;
  // A crash always counts if it happened to the process that the list of members still shows, because the exit report
  // may arrive before the member is marked as down.
  const isOfListedProcess = lastAgoMs <= (reports?.measureAgeMs(nodeId) ?? 0);
  if (isAtStart || isOfListedProcess) return true;
  const member = service.all.find((candidate) => candidate.nodeId === nodeId);
  const words = member?.status === 'DOWN' ? readLastWords(member) : reports?.findEarlierLastWords(nodeId);
  return via || crash.isDeliberate ? Boolean(words) : parseLastWords(words).isOfConnection;
}

/**
 * Returns the URL of the server that a crash names. A matching URL from `knownUrls` is
 * preferred to the literal address.
 */
function findNamedUrl({ crash }: CrashSymptom, knownUrls: readonly string[]): string | undefined {
  const { via, targets } = crash;
  if (via) return knownUrls.find((url) => (addressIn(url)?.place ?? url) === addressIn(via)?.place) ?? via;
  const mention = parseLastWords(crash.lastWords);
  return (
    mention.findUrlAmong(targets) ?? mention.findUrlAmong(knownUrls) ?? (mention.place && `tcp://${mention.place}`)
  );
}

/**
 * Guesses why a program has exited without an error, because many programs exit when a server that they need is away.
 * Returns a URL if exactly one of the program's non-HTTP dependencies began to fail shortly before the exit.
 */
function findUrlFailedBeforeExit(
  { crash, service, sinceUnixMs }: CrashSymptom,
  graph: Graph,
  { past, topology }: Context,
): string | undefined {
  const failedUrls = crash.targets.filter((url) => {
    const key = topology.findTargetByUrl(url, service)?.key ?? '';
    if (!key.startsWith('dependency/') || url.startsWith('http')) return false;
    const openProblem = past.problems.find(
      (problem) =>
        problem.key === key && problem.affected?.some((victim) => victim.key === buildServiceKey(crash.service)),
    );
    const [dependency] = filterByKind('dependency', graph.listMaterialAt(key));
    const exitDelayMs = sinceUnixMs - (openProblem?.openedAtUnixMs ?? dependency?.sinceUnixMs ?? Infinity);
    return exitDelayMs > -SETTLING_MS && exitDelayMs < TOGETHER_MS;
  });
  return failedUrls.length === 1 ? failedUrls[0] : undefined;
}

/** True if some caller has had answers from the target since the crashes began, and no caller fails on the target. */
export function isWorkingDespiteCrashes(target: Target | undefined, crashes: readonly CrashSymptom[]): boolean {
  if (target === undefined || target.failing.length > 0) return false;
  const areAnswersNewer = crashes.some(
    ({ crash }) => (crash.isAtStart ? crash.firstAgoMs : crash.lastAgoMs) >= ANSWERS_AGE_MS,
  );
  const hasAnswers = target.calls.some(
    ({ n, old, failures }) => n > (failures?.failed ?? 0) && !old && !failures?.streak,
  );
  return areAnswersNewer && hasAnswers;
}

export function explainByLastWords(graph: Graph, context: Context): void {
  for (const [key, named] of Map.groupBy(listNamedServers(graph, context), (server) => server.key)) {
    const url = named.at(-1)?.url ?? '';
    const target = context.topology.targets.find((candidate) => candidate.key === key);
    const crashes = named.map(({ symptom }) => symptom);
    for (const symptom of selectBlamableCrashes(crashes, key, target, graph, context)) {
      if (key.startsWith('dependency/') && graph.listSymptomsAt(key).length === 0)
        graph.add({ kind: 'dependency', key, target, url, isMaterial: false, sinceUnixMs: symptom.sinceUnixMs });
      graph.link(symptom, listLinkableSymptoms(key, graph), symptom.crash.isDeliberate ? 'inferred' : 'named');
      if (!graph.isUnlinked(symptom)) linkMemberToCrash(symptom, graph);
    }
  }
}

/**
 * Returns each current crash that points to a server or to another service, with the URL and the key that it points to.
 */
function listNamedServers(graph: Graph, context: Context): { symptom: CrashSymptom; url: string; key: string }[] {
  const { facts, topology } = context;
  const crashes = graph
    .listUnlinked('crash')
    .filter((symptom) => mayBeOfServer(symptom.crash) && isCurrent(symptom, facts));
  if (crashes.length === 0) return [];
  const keysByUrl = topology.indexKeysByUrl();
  const knownUrls = [...new Set([...keysByUrl.keys(), ...crashes.flatMap(({ crash }) => crash.targets)])];
  return crashes.flatMap((symptom) => {
    const { crash, service } = symptom;
    const found = crash.isDeliberate
      ? findUrlFailedBeforeExit(symptom, graph, context)
      : findNamedUrl(symptom, knownUrls);
    const url = found ?? '';
    const key =
      topology.findTargetByUrl(url, service)?.key ?? keysByUrl.get(url) ?? topology.findKeyOfUnreported(url, service);
    return key === undefined || key === symptom.key ? [] : { symptom, url, key };
  });
}

function linkMemberToCrash(crashSymptom: CrashSymptom, graph: Graph): void {
  for (const symptom of filterByKind('member', graph.listMemberSymptoms(crashSymptom.crash.nodeId)))
    if (!RUNNING_CONDITIONS.includes(symptom.condition)) graph.link(symptom, [crashSymptom], 'consequence');
}

/** Returns those of the crashes that may be blamed on the server or service that they name. */
function selectBlamableCrashes(
  crashes: CrashSymptom[],
  key: string,
  target: Target | undefined,
  graph: Graph,
  { past }: Context,
): CrashSymptom[] {
  if (graph.listMaterialAt(key).length > 0) return crashes;
  // Crashes alone open a problem only for a dependency, and only if at least two processes have crashed recently. A
  // single process that crashes on a lost connection is at fault itself.
  const recentCount = crashes.filter(({ crash }) => crash.lastAgoMs < RECENT_MS).length;
  const canOpenProblem = recentCount >= 2 && !key.startsWith('service/');
  if (!past.open.has(key) && !canOpenProblem) return [];
  if (!isWorkingDespiteCrashes(target, crashes)) return crashes;
  // Once the server works for other callers, a process that stays down or keeps crashing at its
  // start is at fault itself.
  const isDown = (nodeId: string): boolean =>
    filterByKind('member', graph.listMemberSymptoms(nodeId)).some(({ member }) => member.status === 'DOWN');
  const staysDown = ({ nodeId, lastAgoMs }: Crashes): boolean => isDown(nodeId) && lastAgoMs >= RESTART_MS;
  return crashes.filter(({ crash }) => !crash.isAtStart && !staysDown(crash));
}

/** Returns the symptoms of a dependency or service that can explain a crash or a failing check. Slowness cannot. */
const listLinkableSymptoms = (key: string, graph: Graph): Symptom[] =>
  graph.listSymptomsAt(key).filter(({ kind, isMaterial }) => kind === 'dependency' || (isMaterial && kind !== 'slow'));

/**
 * Links a failing health check to the call on which the check fails. If there is no such call, the check is linked to
 * the server or service that its error or its name refers to, provided that this server or service is completely down.
 */
export function explainByChecks(graph: Graph, { facts, topology }: Context): void {
  const failing = graph.listUnlinked('member').filter(({ member }) => readFailedCheck(member) !== undefined);
  if (failing.length === 0) return;
  const keysByUrl = topology.indexKeysByUrl();
  const knownUrls = [...keysByUrl.keys()];
  const isDown = (key: string): boolean =>
    graph.listMaterialAt(key).length > 0 && (topology.findServiceByKey(key)?.servingCount ?? 0) === 0;
  for (const sameError of Map.groupBy(failing, ({ member }) => identifyCheckError(member)).values()) {
    const [first] = sameError;
    const keyInError = first && keysByUrl.get(parseCheckError(first.member).findUrlAmong(knownUrls) ?? '');
    for (const symptom of sameError) {
      const calls = findCallsOfCheck(symptom.member, graph, facts);
      const keyInName = buildServiceKey(readFailedCheck(symptom.member) ?? '');
      const downKey = [keyInError ?? '', keyInName].find((key) => key !== symptom.key && isDown(key));
      graph.link(symptom, calls ? [calls] : listLinkableSymptoms(downKey ?? '', graph), 'named');
    }
  }
}

/**
 * Returns the failing calls that make the member's health check fail. The agent has either observed those calls in the
 * check, or the check's error points to them.
 */
function findCallsOfCheck(member: Watched, graph: Graph, { reports }: Facts): Symptom | undefined {
  const troubled = graph
    .listMemberCalls(member.nodeId)
    .filter(({ calls }) => calls.failures?.streak || countFailedOrSlowCalls(calls) >= CLEAR_SHARE * countCalls(calls));
  const troubledUrls = troubled.map(({ calls }) => calls.to);
  const mention = parseCheckError(member);
  const observedUrl = reports
    ?.findReport(member)
    ?.failedChecks.find(({ via }) => troubledUrls.some((url) => url === via))?.via;
  const url =
    observedUrl ??
    troubled.find(({ calls }) => mention.isQuoting(calls.failures))?.calls.to ??
    mention.findUrlAmong(troubledUrls);
  return troubled.find(({ calls }) => calls.to === url)?.symptom;
}
