/**
 * Generated from `beatSchema` by `npm run generate`: do not edit.
 *
 * Reads typical beats several times as fast as the schema, and without zod. Null means that the schema must decide:
 * the value is invalid, or unusual, such as a URL with a user name.
 */
/* oxlint-disable max-lines, max-lines-per-function */
import type { Beat } from './beat.js';
import { isFields, isNumber, isPlainUrl, isText, isWhole, readList, readTags } from './plain-values.js';

export { isPlainUrl };

const NODE_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/;
const SERVICE = /^[a-z][a-z0-9-]{0,62}$/;
const PROBE_URL = /^tcp:\/\/(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9._-]+):\d{1,5}$/;

export function readBeat(json: unknown): Beat | null {
  if (!isFields(json)) return null;
  const {
    v,
    nodeId,
    incarnation,
    seq,
    sentMonoMs,
    sentUnixMs,
    intervalMs,
    state,
    service,
    zone,
    tags,
    resources,
    httpUrl,
    probeUrl = null,
    mainLagMs = 0,
    vitals,
    unreached,
    faulted,
    shed,
    results,
    blockedAt,
    stallGrowth,
    threadPool,
    hotFunction,
    nearLimits,
    hasIgnoredStop,
    environment,
    runtime,
    observes,
    uncounted,
    turnedAway,
  } = json;
  if (!(v === 1)) return null;
  if (!(isText(nodeId, 0, Infinity) && NODE_ID.test(nodeId))) return null;
  if (!isWhole(incarnation, 1, Infinity)) return null;
  if (!isWhole(seq, 1, Infinity)) return null;
  if (!isNumber(sentMonoMs, 0, Infinity)) return null;
  if (!isWhole(sentUnixMs, 0, Infinity)) return null;
  if (!isWhole(intervalMs, 10, 60000)) return null;
  if (!(state === 'running' || state === 'leaving' || state === 'left')) return null;
  if (!(isText(service, 0, Infinity) && SERVICE.test(service))) return null;
  if (!isText(zone, 1, 64)) return null;
  const tagsRead = readTags(tags);
  if (tagsRead === null) return null;
  const resourcesRead = readResources(resources);
  if (resourcesRead === null) return null;
  if (!(httpUrl === null || isPlainUrl(httpUrl))) return null;
  if (!((isText(probeUrl, 0, 512) && PROBE_URL.test(probeUrl)) || probeUrl === null)) return null;
  if (!isNumber(mainLagMs, 0, Infinity)) return null;
  const vitalsRead = readVitals(vitals);
  if (vitalsRead === null) return null;
  const unreachedRead = unreached === undefined ? undefined : readList(unreached, 16, readUnreachedItem);
  if (unreachedRead === null) return null;
  const faultedRead = faulted === undefined ? undefined : readList(faulted, 16, readFaultedItem);
  if (faultedRead === null) return null;
  const shedRead = shed === undefined ? undefined : readList(shed, 16, readShedItem);
  if (shedRead === null) return null;
  const resultsRead = results === undefined ? undefined : readResults(results);
  if (resultsRead === null) return null;
  if (blockedAt !== undefined && !isText(blockedAt, 0, 400)) return null;
  const stallGrowthRead = stallGrowth === undefined ? undefined : readStallGrowth(stallGrowth);
  if (stallGrowthRead === null) return null;
  const threadPoolRead = threadPool === undefined ? undefined : readThreadPool(threadPool);
  if (threadPoolRead === null) return null;
  const hotFunctionRead = hotFunction === undefined ? undefined : readHotFunction(hotFunction);
  if (hotFunctionRead === null) return null;
  const nearLimitsRead = nearLimits === undefined ? undefined : readList(nearLimits, 4, readNearLimitsItem);
  if (nearLimitsRead === null) return null;
  if (hasIgnoredStop !== undefined && !(typeof hasIgnoredStop === 'boolean')) return null;
  const environmentRead = environment === undefined ? undefined : readEnvironment(environment);
  if (environmentRead === null) return null;
  const runtimeRead = runtime === undefined ? undefined : readRuntime(runtime);
  if (runtimeRead === null) return null;
  const observesRead =
    observes === undefined ? undefined : readList(observes, 32, (one) => (isText(one, 1, 32) ? one : null));
  if (observesRead === null) return null;
  const uncountedRead = uncounted === undefined ? undefined : readList(uncounted, 8, readUncountedItem);
  if (uncountedRead === null) return null;
  const turnedAwayRead = turnedAway === undefined ? undefined : readList(turnedAway, 16, readTurnedAwayItem);
  if (turnedAwayRead === null) return null;
  const result: Beat = {
    v,
    nodeId,
    incarnation,
    seq,
    sentMonoMs,
    sentUnixMs,
    intervalMs,
    state,
    service,
    zone,
    tags: tagsRead,
    resources: resourcesRead,
    httpUrl,
    probeUrl,
    mainLagMs,
    vitals: vitalsRead,
  };
  if (unreachedRead !== undefined) result.unreached = unreachedRead;
  if (faultedRead !== undefined) result.faulted = faultedRead;
  if (shedRead !== undefined) result.shed = shedRead;
  if (resultsRead !== undefined) result.results = resultsRead;
  if (blockedAt !== undefined) result.blockedAt = blockedAt;
  if (stallGrowthRead !== undefined) result.stallGrowth = stallGrowthRead;
  if (threadPoolRead !== undefined) result.threadPool = threadPoolRead;
  if (hotFunctionRead !== undefined) result.hotFunction = hotFunctionRead;
  if (nearLimitsRead !== undefined) result.nearLimits = nearLimitsRead;
  if (hasIgnoredStop !== undefined) result.hasIgnoredStop = hasIgnoredStop;
  if (environmentRead !== undefined) result.environment = environmentRead;
  if (runtimeRead !== undefined) result.runtime = runtimeRead;
  if (observesRead !== undefined) result.observes = observesRead;
  if (uncountedRead !== undefined) result.uncounted = uncountedRead;
  if (turnedAwayRead !== undefined) result.turnedAway = turnedAwayRead;
  return result;
}

function readTurnedAwayItem(json: unknown): NonNullable<Beat['turnedAway']>[number] | null {
  if (!isFields(json)) return null;
  const { reason, streak, streakMs, lastMs, addresses } = json;
  if (!isText(reason, 1, 32)) return null;
  if (!isWhole(streak, 0, Infinity)) return null;
  if (!isNumber(streakMs, 0, Infinity)) return null;
  if (!isNumber(lastMs, 0, Infinity)) return null;
  const addressesRead = readList(addresses, 3, (one) => (isText(one, 0, 64) ? one : null));
  if (addressesRead === null) return null;
  const result: NonNullable<Beat['turnedAway']>[number] = {
    reason,
    streak,
    streakMs,
    lastMs,
    addresses: addressesRead,
  };
  return result;
}

function readUncountedItem(json: unknown): NonNullable<Beat['uncounted']>[number] | null {
  if (!isFields(json)) return null;
  const { kind, name } = json;
  if (!isText(kind, 1, 32)) return null;
  if (!isText(name, 1, 100)) return null;
  const result: NonNullable<Beat['uncounted']>[number] = { kind, name };
  return result;
}

function readRuntime(json: unknown): NonNullable<Beat['runtime']> | null {
  if (!isFields(json)) return null;
  const { name, version } = json;
  if (!isText(name, 1, 32)) return null;
  if (version !== undefined && !isText(version, 0, 64)) return null;
  const result: NonNullable<Beat['runtime']> = { name };
  if (version !== undefined) result.version = version;
  return result;
}

function readEnvironment(json: unknown): NonNullable<Beat['environment']> | null {
  if (!isFields(json)) return null;
  const { node, libraries, unobserved, variables, isTruncated } = json;
  if (!isText(node, 0, 64)) return null;
  if (!isText(libraries, 0, 1000)) return null;
  if (unobserved !== undefined && !isText(unobserved, 0, 1000)) return null;
  if (variables !== undefined && !isText(variables, 0, 4000)) return null;
  if (isTruncated !== undefined && !(typeof isTruncated === 'boolean')) return null;
  const result: NonNullable<Beat['environment']> = { node, libraries };
  if (unobserved !== undefined) result.unobserved = unobserved;
  if (variables !== undefined) result.variables = variables;
  if (isTruncated !== undefined) result.isTruncated = isTruncated;
  return result;
}

function readNearLimitsItem(json: unknown): NonNullable<Beat['nearLimits']>[number] | null {
  if (!isFields(json)) return null;
  const { resource, used, limit } = json;
  if (!isText(resource, 1, 32)) return null;
  if (!isWhole(used, 0, Infinity)) return null;
  if (!isWhole(limit, 1, Infinity)) return null;
  const result: NonNullable<Beat['nearLimits']>[number] = { resource, used, limit };
  return result;
}

function readHotFunction(json: unknown): NonNullable<Beat['hotFunction']> | null {
  if (!isFields(json)) return null;
  const { at, library, share } = json;
  if (!isText(at, 1, 128)) return null;
  if (library !== undefined && !isText(library, 1, 128)) return null;
  if (!isNumber(share, 0, 1)) return null;
  const result: NonNullable<Beat['hotFunction']> = { at, share };
  if (library !== undefined) result.library = library;
  return result;
}

function readThreadPool(json: unknown): NonNullable<Beat['threadPool']> | null {
  if (!isFields(json)) return null;
  const { size, waitMs, filledBy, operation } = json;
  if (!isWhole(size, 1, Infinity)) return null;
  if (!isNumber(waitMs, 0, Infinity)) return null;
  if (filledBy !== undefined && !isText(filledBy, 1, 32)) return null;
  if (operation !== undefined && !isText(operation, 1, 64)) return null;
  const result: NonNullable<Beat['threadPool']> = { size, waitMs };
  if (filledBy !== undefined) result.filledBy = filledBy;
  if (operation !== undefined) result.operation = operation;
  return result;
}

function readStallGrowth(json: unknown): NonNullable<Beat['stallGrowth']> | null {
  if (!isFields(json)) return null;
  const { bytes, heapLimit } = json;
  if (!isNumber(bytes, 0, Infinity)) return null;
  if (!isNumber(heapLimit, 0, Infinity)) return null;
  const result: NonNullable<Beat['stallGrowth']> = { bytes, heapLimit };
  return result;
}

export function readResults(json: unknown): NonNullable<Beat['results']> | null {
  if (!isFields(json)) return null;
  const {
    count,
    failed,
    unknown,
    status,
    redirected,
    refused,
    unmatched,
    routes,
    hurt,
    waiting,
    failedChecks,
    durations,
    usage,
    subscriptions,
    calls,
    operations,
    errors,
    flows,
    jobs,
    backlogs,
    assignments,
    peers,
    isEjected,
  } = json;
  if (!isWhole(count, 0, Infinity)) return null;
  if (!isWhole(failed, 0, Infinity)) return null;
  if (unknown !== undefined && !isWhole(unknown, 0, Infinity)) return null;
  if (status !== undefined && !isWhole(status, 100, 999)) return null;
  if (redirected !== undefined && !isWhole(redirected, 0, Infinity)) return null;
  if (refused !== undefined && !isWhole(refused, 0, Infinity)) return null;
  if (unmatched !== undefined && !isWhole(unmatched, 0, Infinity)) return null;
  const routesRead = routes === undefined ? undefined : readList(routes, 8, readRoutesItem);
  if (routesRead === null) return null;
  const hurtRead = hurt === undefined ? undefined : readList(hurt, 8, readHurtItem);
  if (hurtRead === null) return null;
  const waitingRead = waiting === undefined ? undefined : readList(waiting, 3, readWaitingItem);
  if (waitingRead === null) return null;
  const failedChecksRead = failedChecks === undefined ? undefined : readList(failedChecks, 32, readFailedChecksItem);
  if (failedChecksRead === null) return null;
  const durationsRead = durations === undefined ? undefined : readList(durations, 32, readDurationsItem);
  if (durationsRead === null) return null;
  const usageRead = usage === undefined ? undefined : readUsage(usage);
  if (usageRead === null) return null;
  if (subscriptions !== undefined && !isText(subscriptions, 0, 1500)) return null;
  const callsRead = calls === undefined ? undefined : readList(calls, 32, readCallsItem);
  if (callsRead === null) return null;
  const operationsRead = operations === undefined ? undefined : readOperations(operations);
  if (operationsRead === null) return null;
  const errorsRead = errors === undefined ? undefined : readErrors(errors);
  if (errorsRead === null) return null;
  const flowsRead = flows === undefined ? undefined : readFlows(flows);
  if (flowsRead === null) return null;
  const jobsRead = jobs === undefined ? undefined : readList(jobs, 16, readJobsItem);
  if (jobsRead === null) return null;
  const backlogsRead = backlogs === undefined ? undefined : readList(backlogs, 8, readBacklogsItem);
  if (backlogsRead === null) return null;
  const assignmentsRead = assignments === undefined ? undefined : readList(assignments, 32, readAssignmentsItem);
  if (assignmentsRead === null) return null;
  const peersRead = peers === undefined ? undefined : readOtherPeers(peers);
  if (peersRead === null) return null;
  if (isEjected !== undefined && !(typeof isEjected === 'boolean')) return null;
  const result: NonNullable<Beat['results']> = { count, failed };
  if (unknown !== undefined) result.unknown = unknown;
  if (status !== undefined) result.status = status;
  if (redirected !== undefined) result.redirected = redirected;
  if (refused !== undefined) result.refused = refused;
  if (unmatched !== undefined) result.unmatched = unmatched;
  if (routesRead !== undefined) result.routes = routesRead;
  if (hurtRead !== undefined) result.hurt = hurtRead;
  if (waitingRead !== undefined) result.waiting = waitingRead;
  if (failedChecksRead !== undefined) result.failedChecks = failedChecksRead;
  if (durationsRead !== undefined) result.durations = durationsRead;
  if (usageRead !== undefined) result.usage = usageRead;
  if (subscriptions !== undefined) result.subscriptions = subscriptions;
  if (callsRead !== undefined) result.calls = callsRead;
  if (operationsRead !== undefined) result.operations = operationsRead;
  if (errorsRead !== undefined) result.errors = errorsRead;
  if (flowsRead !== undefined) result.flows = flowsRead;
  if (jobsRead !== undefined) result.jobs = jobsRead;
  if (backlogsRead !== undefined) result.backlogs = backlogsRead;
  if (assignmentsRead !== undefined) result.assignments = assignmentsRead;
  if (peersRead !== undefined) result.peers = peersRead;
  if (isEjected !== undefined) result.isEjected = isEjected;
  return result;
}

function readOtherPeers(json: unknown): NonNullable<NonNullable<Beat['results']>['peers']> | null {
  if (!isFields(json)) return null;
  const { outbound, inbound } = json;
  const outboundRead = readList(outbound, 32, readOutboundItem);
  if (outboundRead === null) return null;
  const inboundRead = readList(inbound, 8, readInboundItem);
  if (inboundRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['peers']> = { outbound: outboundRead, inbound: inboundRead };
  return result;
}

function readInboundItem(json: unknown): NonNullable<NonNullable<Beat['results']>['peers']>['inbound'][number] | null {
  if (!isFields(json)) return null;
  const { host, ips, n } = json;
  if (!isText(host, 0, 6)) return null;
  const ipsRead = readList(ips, 8, (one) => (isText(one, 0, 48) ? one : null));
  if (ipsRead === null) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  const result: NonNullable<NonNullable<Beat['results']>['peers']>['inbound'][number] = { host, ips: ipsRead, n };
  return result;
}

function readOutboundItem(
  json: unknown,
): NonNullable<NonNullable<Beat['results']>['peers']>['outbound'][number] | null {
  if (!isFields(json)) return null;
  const { to, ips, host, cluster, proxy } = json;
  if (!isText(to, 1, 280)) return null;
  const ipsRead = ips === undefined ? undefined : readList(ips, 8, (one) => (isText(one, 0, 48) ? one : null));
  if (ipsRead === null) return null;
  if (host !== undefined && !isText(host, 0, 6)) return null;
  if (cluster !== undefined && !isText(cluster, 0, 280)) return null;
  if (proxy !== undefined && !isText(proxy, 0, 280)) return null;
  const result: NonNullable<NonNullable<Beat['results']>['peers']>['outbound'][number] = { to };
  if (ipsRead !== undefined) result.ips = ipsRead;
  if (host !== undefined) result.host = host;
  if (cluster !== undefined) result.cluster = cluster;
  if (proxy !== undefined) result.proxy = proxy;
  return result;
}

function readAssignmentsItem(json: unknown): NonNullable<NonNullable<Beat['results']>['assignments']>[number] | null {
  if (!isFields(json)) return null;
  const { group, kafka, sessionMs, isJoining, isTruncated, topics } = json;
  if (!isText(group, 1, 64)) return null;
  if (kafka !== undefined && !isText(kafka, 1, 64)) return null;
  if (!isWhole(sessionMs, 0, Infinity)) return null;
  if (isJoining !== undefined && !(typeof isJoining === 'boolean')) return null;
  if (isTruncated !== undefined && !(typeof isTruncated === 'boolean')) return null;
  const topicsRead = readList(topics, 128, readTopicsItem);
  if (topicsRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['assignments']>[number] = {
    group,
    sessionMs,
    topics: topicsRead,
  };
  if (kafka !== undefined) result.kafka = kafka;
  if (isJoining !== undefined) result.isJoining = isJoining;
  if (isTruncated !== undefined) result.isTruncated = isTruncated;
  return result;
}

function readTopicsItem(
  json: unknown,
): NonNullable<NonNullable<Beat['results']>['assignments']>[number]['topics'][number] | null {
  if (!isFields(json)) return null;
  const { topic, held, partitionCount, handled } = json;
  if (!isText(topic, 1, 249)) return null;
  const heldRead = readList(held, 2048, (one) => (isWhole(one, 0, Infinity) ? one : null));
  if (heldRead === null) return null;
  if (partitionCount !== undefined && !isWhole(partitionCount, 1, 10000)) return null;
  if (!isWhole(handled, 0, Infinity)) return null;
  const result: NonNullable<NonNullable<Beat['results']>['assignments']>[number]['topics'][number] = {
    topic,
    held: heldRead,
    handled,
  };
  if (partitionCount !== undefined) result.partitionCount = partitionCount;
  return result;
}

function readBacklogsItem(json: unknown): NonNullable<NonNullable<Beat['results']>['backlogs']>[number] | null {
  if (!isFields(json)) return null;
  const { group, topic, partition, waitMs, records, forMs, isInherited, growth, skew } = json;
  if (!isText(group, 1, 64)) return null;
  if (!isText(topic, 1, 249)) return null;
  if (!isWhole(partition, 0, Infinity)) return null;
  if (!isNumber(waitMs, 0, Infinity)) return null;
  if (!isWhole(records, 0, Infinity)) return null;
  if (!isNumber(forMs, 0, Infinity)) return null;
  if (isInherited !== undefined && !(typeof isInherited === 'boolean')) return null;
  const growthRead = growth === undefined ? undefined : readGrowth(growth);
  if (growthRead === null) return null;
  const skewRead = skew === undefined ? undefined : readSkew(skew);
  if (skewRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['backlogs']>[number] = {
    group,
    topic,
    partition,
    waitMs,
    records,
    forMs,
  };
  if (isInherited !== undefined) result.isInherited = isInherited;
  if (growthRead !== undefined) result.growth = growthRead;
  if (skewRead !== undefined) result.skew = skewRead;
  return result;
}

function readSkew(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['backlogs']>[number]['skew']> | null {
  if (!isFields(json)) return null;
  const { records, others } = json;
  if (!isWhole(records, 0, Infinity)) return null;
  if (others !== undefined && !isWhole(others, 0, Infinity)) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['backlogs']>[number]['skew']> = { records };
  if (others !== undefined) result.others = others;
  return result;
}

function readGrowth(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['backlogs']>[number]['growth']> | null {
  if (!isFields(json)) return null;
  const { forMs, records, handled } = json;
  if (!isNumber(forMs, 0, Infinity)) return null;
  if (!isWhole(records, 0, Infinity)) return null;
  if (!isWhole(handled, 0, Infinity)) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['backlogs']>[number]['growth']> = {
    forMs,
    records,
    handled,
  };
  return result;
}

function readJobsItem(json: unknown): NonNullable<NonNullable<Beat['results']>['jobs']>[number] | null {
  if (!isFields(json)) return null;
  const { of, ageMs, runs, startedMs, isRunning, ended, schedule } = json;
  if (!isText(of, 1, 200)) return null;
  if (!isNumber(ageMs, 0, Infinity)) return null;
  if (!isWhole(runs, 0, Infinity)) return null;
  if (startedMs !== undefined && !isNumber(startedMs, 0, Infinity)) return null;
  if (isRunning !== undefined && !(typeof isRunning === 'boolean')) return null;
  const endedRead = ended === undefined ? undefined : readEnded(ended);
  if (endedRead === null) return null;
  const scheduleRead = schedule === undefined ? undefined : readSchedule(schedule);
  if (scheduleRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['jobs']>[number] = { of, ageMs, runs };
  if (startedMs !== undefined) result.startedMs = startedMs;
  if (isRunning !== undefined) result.isRunning = isRunning;
  if (endedRead !== undefined) result.ended = endedRead;
  if (scheduleRead !== undefined) result.schedule = scheduleRead;
  return result;
}

function readSchedule(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['jobs']>[number]['schedule']> | null {
  if (!isFields(json)) return null;
  const { dueInMs, nextInMs, isInterval } = json;
  if (!isNumber(dueInMs, -Infinity, Infinity)) return null;
  if (!isNumber(nextInMs, 0, Infinity)) return null;
  if (isInterval !== undefined && !(typeof isInterval === 'boolean')) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['jobs']>[number]['schedule']> = {
    dueInMs,
    nextInMs,
  };
  if (isInterval !== undefined) result.isInterval = isInterval;
  return result;
}

function readEnded(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['jobs']>[number]['ended']> | null {
  if (!isFields(json)) return null;
  const { agoMs, tookMs, isFailed } = json;
  if (!isNumber(agoMs, 0, Infinity)) return null;
  if (!isNumber(tookMs, 0, Infinity)) return null;
  if (!(typeof isFailed === 'boolean')) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['jobs']>[number]['ended']> = {
    agoMs,
    tookMs,
    isFailed,
  };
  return result;
}

function readFlows(json: unknown): NonNullable<NonNullable<Beat['results']>['flows']> | null {
  if (!isFields(json)) return null;
  const { upMs, spanMs, inputs, outputs, isTruncated } = json;
  if (!isNumber(upMs, 0, Infinity)) return null;
  if (!isNumber(spanMs, 0, Infinity)) return null;
  const inputsRead = readList(inputs, 24, readInputsItem);
  if (inputsRead === null) return null;
  const outputsRead = readList(outputs, 32, readOutputsItem);
  if (outputsRead === null) return null;
  if (isTruncated !== undefined && !(typeof isTruncated === 'boolean')) return null;
  const result: NonNullable<NonNullable<Beat['results']>['flows']> = {
    upMs,
    spanMs,
    inputs: inputsRead,
    outputs: outputsRead,
  };
  if (isTruncated !== undefined) result.isTruncated = isTruncated;
  return result;
}

function readOutputsItem(json: unknown): NonNullable<NonNullable<Beat['results']>['flows']>['outputs'][number] | null {
  if (!isFields(json)) return null;
  const { topic, of, n, afterError } = json;
  if (!isText(topic, 1, 249)) return null;
  if (of !== undefined && !isText(of, 0, 200)) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  if (afterError !== undefined && !isWhole(afterError, 0, Infinity)) return null;
  const result: NonNullable<NonNullable<Beat['results']>['flows']>['outputs'][number] = { topic, n };
  if (of !== undefined) result.of = of;
  if (afterError !== undefined) result.afterError = afterError;
  return result;
}

function readInputsItem(json: unknown): NonNullable<NonNullable<Beat['results']>['flows']>['inputs'][number] | null {
  if (!isFields(json)) return null;
  const { of, topic, n, failed, withError } = json;
  if (!isText(of, 1, 200)) return null;
  if (topic !== undefined && !isText(topic, 1, 249)) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  if (failed !== undefined && !isWhole(failed, 0, Infinity)) return null;
  if (withError !== undefined && !isWhole(withError, 0, Infinity)) return null;
  const result: NonNullable<NonNullable<Beat['results']>['flows']>['inputs'][number] = { of, n };
  if (topic !== undefined) result.topic = topic;
  if (failed !== undefined) result.failed = failed;
  if (withError !== undefined) result.withError = withError;
  return result;
}

function readErrors(json: unknown): NonNullable<NonNullable<Beat['results']>['errors']> | null {
  if (!isFields(json)) return null;
  const { upMs, spanMs, counts } = json;
  if (!isNumber(upMs, 0, Infinity)) return null;
  if (!isNumber(spanMs, 0, Infinity)) return null;
  const countsRead = readList(counts, 16, readCountsItem);
  if (countsRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['errors']> = { upMs, spanMs, counts: countsRead };
  return result;
}

function readCountsItem(json: unknown): NonNullable<NonNullable<Beat['results']>['errors']>['counts'][number] | null {
  if (!isFields(json)) return null;
  const { of, to, n, earlier, errors } = json;
  if (!isText(of, 1, 200)) return null;
  if (to !== undefined && !isText(to, 1, 280)) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  if (earlier !== undefined && !isWhole(earlier, 0, Infinity)) return null;
  const errorsRead = errors === undefined ? undefined : readList(errors, 4, readErrorsItem);
  if (errorsRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['errors']>['counts'][number] = { of, n };
  if (to !== undefined) result.to = to;
  if (earlier !== undefined) result.earlier = earlier;
  if (errorsRead !== undefined) result.errors = errorsRead;
  return result;
}

function readErrorsItem(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['errors']>['counts'][number]['errors']>[number] | null {
  if (!isFields(json)) return null;
  const { source, name, code, message, at, via, operation, isWrite, isCallFailure, n, refused } = json;
  if (!isText(source, 1, 32)) return null;
  if (!isText(name, 0, 64)) return null;
  if (code !== undefined && !isText(code, 0, 64)) return null;
  if (message !== undefined && !isText(message, 0, 256)) return null;
  if (at !== undefined && !isText(at, 0, 128)) return null;
  if (via !== undefined && !isText(via, 1, 280)) return null;
  if (operation !== undefined && !isText(operation, 0, 128)) return null;
  if (isWrite !== undefined && !(typeof isWrite === 'boolean')) return null;
  if (isCallFailure !== undefined && !(typeof isCallFailure === 'boolean')) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  const refusedRead = refused === undefined ? undefined : readRefused(refused);
  if (refusedRead === null) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['errors']>['counts'][number]['errors']>[number] = {
    source,
    name,
    n,
  };
  if (code !== undefined) result.code = code;
  if (message !== undefined) result.message = message;
  if (at !== undefined) result.at = at;
  if (via !== undefined) result.via = via;
  if (operation !== undefined) result.operation = operation;
  if (isWrite !== undefined) result.isWrite = isWrite;
  if (isCallFailure !== undefined) result.isCallFailure = isCallFailure;
  if (refusedRead !== undefined) result.refused = refusedRead;
  return result;
}

function readRefused(
  json: unknown,
): NonNullable<
  NonNullable<NonNullable<NonNullable<Beat['results']>['errors']>['counts'][number]['errors']>[number]['refused']
> | null {
  if (!isFields(json)) return null;
  const { n, status } = json;
  if (!isWhole(n, 0, Infinity)) return null;
  if (!isWhole(status, 400, 499)) return null;
  const result: NonNullable<
    NonNullable<NonNullable<NonNullable<Beat['results']>['errors']>['counts'][number]['errors']>[number]['refused']
  > = { n, status };
  return result;
}

function readOperations(json: unknown): NonNullable<NonNullable<Beat['results']>['operations']> | null {
  if (!isFields(json)) return null;
  const { upMs, spanMs, targets } = json;
  if (!isNumber(upMs, 0, Infinity)) return null;
  if (!isNumber(spanMs, 0, Infinity)) return null;
  const targetsRead = readList(targets, 4, readTargetsItem);
  if (targetsRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['operations']> = { upMs, spanMs, targets: targetsRead };
  return result;
}

function readTargetsItem(
  json: unknown,
): NonNullable<NonNullable<Beat['results']>['operations']>['targets'][number] | null {
  if (!isFields(json)) return null;
  const { to, top } = json;
  if (!isText(to, 1, 280)) return null;
  const topRead = readList(top, 9, readTopItem);
  if (topRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['operations']>['targets'][number] = { to, top: topRead };
  return result;
}

function readTopItem(
  json: unknown,
): NonNullable<NonNullable<Beat['results']>['operations']>['targets'][number]['top'][number] | null {
  if (!isFields(json)) return null;
  const { of, n, ms, failed, usualMs, route } = json;
  if (!isText(of, 0, 128)) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  if (!isNumber(ms, 0, Infinity)) return null;
  if (failed !== undefined && !isWhole(failed, 0, Infinity)) return null;
  if (usualMs !== undefined && !isNumber(usualMs, 0, Infinity)) return null;
  if (route !== undefined && !isText(route, 0, 200)) return null;
  const result: NonNullable<NonNullable<Beat['results']>['operations']>['targets'][number]['top'][number] = {
    of,
    n,
    ms,
  };
  if (failed !== undefined) result.failed = failed;
  if (usualMs !== undefined) result.usualMs = usualMs;
  if (route !== undefined) result.route = route;
  return result;
}

function readCallsItem(json: unknown): NonNullable<NonNullable<Beat['results']>['calls']>[number] | null {
  if (!isFields(json)) return null;
  const {
    to,
    peer,
    destination,
    n,
    ms,
    old,
    poolMs,
    overdue,
    slow,
    queued,
    failures,
    step,
    isResolved,
    isBackground,
    local,
    troubled,
    transactions,
    holders,
  } = json;
  if (!isText(to, 1, 280)) return null;
  if (peer !== undefined && !isText(peer, 0, 280)) return null;
  const destinationRead = destination === undefined ? undefined : readDestination(destination);
  if (destinationRead === null) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  if (!isNumber(ms, 0, Infinity)) return null;
  if (old !== undefined && !(typeof old === 'boolean')) return null;
  if (poolMs !== undefined && !isNumber(poolMs, 0, Infinity)) return null;
  if (overdue !== undefined && !isWhole(overdue, 0, Infinity)) return null;
  if (slow !== undefined && !isWhole(slow, 0, Infinity)) return null;
  if (queued !== undefined && !isWhole(queued, 0, Infinity)) return null;
  const failuresRead = failures === undefined ? undefined : readFailures(failures);
  if (failuresRead === null) return null;
  if (step !== undefined && !isText(step, 1, 32)) return null;
  if (isResolved !== undefined && !(typeof isResolved === 'boolean')) return null;
  if (isBackground !== undefined && !(typeof isBackground === 'boolean')) return null;
  const localRead = local === undefined ? undefined : readLocal(local);
  if (localRead === null) return null;
  const troubledRead = troubled === undefined ? undefined : readList(troubled, 5, readTroubledItem);
  if (troubledRead === null) return null;
  const transactionsRead = transactions === undefined ? undefined : readList(transactions, 3, readTransactionsItem);
  if (transactionsRead === null) return null;
  const holdersRead = holders === undefined ? undefined : readList(holders, 3, readHoldersItem);
  if (holdersRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['calls']>[number] = { to, n, ms };
  if (peer !== undefined) result.peer = peer;
  if (destinationRead !== undefined) result.destination = destinationRead;
  if (old !== undefined) result.old = old;
  if (poolMs !== undefined) result.poolMs = poolMs;
  if (overdue !== undefined) result.overdue = overdue;
  if (slow !== undefined) result.slow = slow;
  if (queued !== undefined) result.queued = queued;
  if (failuresRead !== undefined) result.failures = failuresRead;
  if (step !== undefined) result.step = step;
  if (isResolved !== undefined) result.isResolved = isResolved;
  if (isBackground !== undefined) result.isBackground = isBackground;
  if (localRead !== undefined) result.local = localRead;
  if (troubledRead !== undefined) result.troubled = troubledRead;
  if (transactionsRead !== undefined) result.transactions = transactionsRead;
  if (holdersRead !== undefined) result.holders = holdersRead;
  return result;
}

function readHoldersItem(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['calls']>[number]['holders']>[number] | null {
  if (!isFields(json)) return null;
  const { route, n, of, ms, idle, ended } = json;
  if (route !== undefined && !isText(route, 0, 200)) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  if (!isWhole(of, 0, Infinity)) return null;
  if (!isNumber(ms, 0, Infinity)) return null;
  if (!isWhole(idle, 0, Infinity)) return null;
  if (!isWhole(ended, 0, Infinity)) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['calls']>[number]['holders']>[number] = {
    n,
    of,
    ms,
    idle,
    ended,
  };
  if (route !== undefined) result.route = route;
  return result;
}

function readTransactionsItem(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['calls']>[number]['transactions']>[number] | null {
  if (!isFields(json)) return null;
  const { route, ms, operations, running } = json;
  if (route !== undefined && !isText(route, 0, 200)) return null;
  if (!isNumber(ms, 0, Infinity)) return null;
  const operationsRead = readList(operations, 6, (one) => (isText(one, 0, 128) ? one : null));
  if (operationsRead === null) return null;
  if (running !== undefined && !isText(running, 0, 128)) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['calls']>[number]['transactions']>[number] = {
    ms,
    operations: operationsRead,
  };
  if (route !== undefined) result.route = route;
  if (running !== undefined) result.running = running;
  return result;
}

function readTroubledItem(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['calls']>[number]['troubled']>[number] | null {
  if (!isFields(json)) return null;
  const { of, waiting, ms, route, overtaken, failed } = json;
  if (!isText(of, 0, 128)) return null;
  if (!isWhole(waiting, 0, Infinity)) return null;
  if (!isNumber(ms, 0, Infinity)) return null;
  if (route !== undefined && !isText(route, 0, 200)) return null;
  if (!isWhole(overtaken, 0, Infinity)) return null;
  if (!isWhole(failed, 0, Infinity)) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['calls']>[number]['troubled']>[number] = {
    of,
    waiting,
    ms,
    overtaken,
    failed,
  };
  if (route !== undefined) result.route = route;
  return result;
}

function readLocal(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['calls']>[number]['local']> | null {
  if (!isFields(json)) return null;
  const { overdue, failures } = json;
  if (overdue !== undefined && !isWhole(overdue, 0, Infinity)) return null;
  const failuresRead = failures === undefined ? undefined : readFailures(failures);
  if (failuresRead === null) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['calls']>[number]['local']> = {};
  if (overdue !== undefined) result.overdue = overdue;
  if (failuresRead !== undefined) result.failures = failuresRead;
  return result;
}

function readDestination(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['calls']>[number]['destination']> | null {
  if (!isFields(json)) return null;
  const { name, isTopic } = json;
  if (!isText(name, 1, 256)) return null;
  if (!(typeof isTopic === 'boolean')) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['calls']>[number]['destination']> = {
    name,
    isTopic,
  };
  return result;
}

function readUsage(json: unknown): NonNullable<NonNullable<Beat['results']>['usage']> | null {
  if (!isFields(json)) return null;
  const { upMs, n, ms, busyMs, cpuMs, runQueueMs, gcMs, busiest } = json;
  if (!isNumber(upMs, 0, Infinity)) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  if (!isNumber(ms, 0, Infinity)) return null;
  if (!isNumber(busyMs, 0, Infinity)) return null;
  if (!isNumber(cpuMs, 0, Infinity)) return null;
  if (!isNumber(runQueueMs, 0, Infinity)) return null;
  if (!isNumber(gcMs, 0, Infinity)) return null;
  const busiestRead = busiest === undefined ? undefined : readBusiest(busiest);
  if (busiestRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['usage']> = { upMs, n, ms, busyMs, cpuMs, runQueueMs, gcMs };
  if (busiestRead !== undefined) result.busiest = busiestRead;
  return result;
}

function readBusiest(json: unknown): NonNullable<NonNullable<NonNullable<Beat['results']>['usage']>['busiest']> | null {
  if (!isFields(json)) return null;
  const { route, n, ms, busyMs } = json;
  if (!isText(route, 1, 200)) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  if (!isNumber(ms, 0, Infinity)) return null;
  if (!isNumber(busyMs, 0, Infinity)) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['usage']>['busiest']> = { route, n, ms, busyMs };
  return result;
}

function readDurationsItem(json: unknown): NonNullable<NonNullable<Beat['results']>['durations']>[number] | null {
  if (!isFields(json)) return null;
  const { of, ms, from, n, failed, unknown, retried, redirected, refused, status, clients, untimed, busyMs, uses } =
    json;
  if (!isText(of, 1, 280)) return null;
  if (!isNumber(ms, 0, Infinity)) return null;
  if (!isWhole(from, 0, 47)) return null;
  if (!isText(n, 0, 576)) return null;
  if (failed !== undefined && !isWhole(failed, 0, Infinity)) return null;
  if (unknown !== undefined && !isWhole(unknown, 0, Infinity)) return null;
  if (retried !== undefined && !isWhole(retried, 0, Infinity)) return null;
  if (redirected !== undefined && !isWhole(redirected, 0, Infinity)) return null;
  if (refused !== undefined && !isWhole(refused, 0, Infinity)) return null;
  if (status !== undefined && !isWhole(status, 300, 499)) return null;
  if (clients !== undefined && !isWhole(clients, 0, Infinity)) return null;
  if (untimed !== undefined && !isWhole(untimed, 0, Infinity)) return null;
  if (busyMs !== undefined && !isNumber(busyMs, 0, Infinity)) return null;
  const usesRead = uses === undefined ? undefined : readList(uses, 8, readUsesItem);
  if (usesRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['durations']>[number] = { of, ms, from, n };
  if (failed !== undefined) result.failed = failed;
  if (unknown !== undefined) result.unknown = unknown;
  if (retried !== undefined) result.retried = retried;
  if (redirected !== undefined) result.redirected = redirected;
  if (refused !== undefined) result.refused = refused;
  if (status !== undefined) result.status = status;
  if (clients !== undefined) result.clients = clients;
  if (untimed !== undefined) result.untimed = untimed;
  if (busyMs !== undefined) result.busyMs = busyMs;
  if (usesRead !== undefined) result.uses = usesRead;
  return result;
}

function readUsesItem(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['durations']>[number]['uses']>[number] | null {
  if (!isFields(json)) return null;
  const { to, n, ms, poolMs, waitMs } = json;
  if (!isText(to, 1, 280)) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  if (!isNumber(ms, 0, Infinity)) return null;
  if (poolMs !== undefined && !isNumber(poolMs, 0, Infinity)) return null;
  if (waitMs !== undefined && !isNumber(waitMs, 0, Infinity)) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['durations']>[number]['uses']>[number] = {
    to,
    n,
    ms,
  };
  if (poolMs !== undefined) result.poolMs = poolMs;
  if (waitMs !== undefined) result.waitMs = waitMs;
  return result;
}

function readFailedChecksItem(json: unknown): NonNullable<NonNullable<Beat['results']>['failedChecks']>[number] | null {
  if (!isFields(json)) return null;
  const { name, via } = json;
  if (!isText(name, 1, 64)) return null;
  if (!isText(via, 1, 280)) return null;
  const result: NonNullable<NonNullable<Beat['results']>['failedChecks']>[number] = { name, via };
  return result;
}

function readWaitingItem(json: unknown): NonNullable<NonNullable<Beat['results']>['waiting']>[number] | null {
  if (!isFields(json)) return null;
  const { route, via, n, ms } = json;
  if (!isText(route, 1, 200)) return null;
  if (via !== undefined && !isText(via, 0, 280)) return null;
  if (n !== undefined && !isWhole(n, 0, Infinity)) return null;
  if (ms !== undefined && !isNumber(ms, 0, Infinity)) return null;
  const result: NonNullable<NonNullable<Beat['results']>['waiting']>[number] = { route };
  if (via !== undefined) result.via = via;
  if (n !== undefined) result.n = n;
  if (ms !== undefined) result.ms = ms;
  return result;
}

function readHurtItem(json: unknown): NonNullable<NonNullable<Beat['results']>['hurt']>[number] | null {
  if (!isFields(json)) return null;
  const { of, outcome, n, sketch } = json;
  if (!isText(of, 0, 280)) return null;
  if (!isText(outcome, 1, 32)) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  if (!isText(sketch, 0, 256)) return null;
  const result: NonNullable<NonNullable<Beat['results']>['hurt']>[number] = { of, outcome, n, sketch };
  return result;
}

function readRoutesItem(json: unknown): NonNullable<NonNullable<Beat['results']>['routes']>[number] | null {
  if (!isFields(json)) return null;
  const { route, n, unknown, total, isStuck, failures } = json;
  if (!isText(route, 1, 200)) return null;
  if (!isWhole(n, 0, Infinity)) return null;
  if (unknown !== undefined && !isWhole(unknown, 0, Infinity)) return null;
  if (total !== undefined && !isWhole(total, 0, Infinity)) return null;
  if (isStuck !== undefined && !(typeof isStuck === 'boolean')) return null;
  const failuresRead = readFailures(failures);
  if (failuresRead === null) return null;
  const result: NonNullable<NonNullable<Beat['results']>['routes']>[number] = { route, n, failures: failuresRead };
  if (unknown !== undefined) result.unknown = unknown;
  if (total !== undefined) result.total = total;
  if (isStuck !== undefined) result.isStuck = isStuck;
  return result;
}

function readFailures(json: unknown): NonNullable<NonNullable<Beat['results']>['routes']>[number]['failures'] | null {
  if (!isFields(json)) return null;
  const {
    failed,
    streak,
    streakMs,
    lastMs,
    code,
    class: className,
    via,
    error,
    at,
    handled,
    topic,
    isRefusal,
    sentBy,
    broker,
  } = json;
  if (!isWhole(failed, 0, Infinity)) return null;
  if (!isWhole(streak, 0, Infinity)) return null;
  if (!isNumber(streakMs, 0, Infinity)) return null;
  if (!isNumber(lastMs, 0, Infinity)) return null;
  if (!isText(code, 1, 64)) return null;
  if (className !== undefined && !isText(className, 1, 32)) return null;
  if (via !== undefined && !isText(via, 0, 280)) return null;
  if (error !== undefined && !isText(error, 0, 256)) return null;
  if (at !== undefined && !isText(at, 0, 128)) return null;
  const handledRead = handled === undefined ? undefined : readHandled(handled);
  if (handledRead === null) return null;
  if (topic !== undefined && !isText(topic, 0, 256)) return null;
  if (isRefusal !== undefined && !(typeof isRefusal === 'boolean')) return null;
  if (sentBy !== undefined && !isText(sentBy, 0, 200)) return null;
  if (broker !== undefined && !isText(broker, 0, 280)) return null;
  const result: NonNullable<NonNullable<Beat['results']>['routes']>[number]['failures'] = {
    failed,
    streak,
    streakMs,
    lastMs,
    code,
  };
  if (className !== undefined) result.class = className;
  if (via !== undefined) result.via = via;
  if (error !== undefined) result.error = error;
  if (at !== undefined) result.at = at;
  if (handledRead !== undefined) result.handled = handledRead;
  if (topic !== undefined) result.topic = topic;
  if (isRefusal !== undefined) result.isRefusal = isRefusal;
  if (sentBy !== undefined) result.sentBy = sentBy;
  if (broker !== undefined) result.broker = broker;
  return result;
}

function readHandled(
  json: unknown,
): NonNullable<NonNullable<NonNullable<Beat['results']>['routes']>[number]['failures']['handled']> | null {
  if (!isFields(json)) return null;
  const { source, error, at, isByTime } = json;
  if (!isText(source, 1, 32)) return null;
  if (!isText(error, 0, 256)) return null;
  if (at !== undefined && !isText(at, 0, 128)) return null;
  if (isByTime !== undefined && !(typeof isByTime === 'boolean')) return null;
  const result: NonNullable<NonNullable<NonNullable<Beat['results']>['routes']>[number]['failures']['handled']> = {
    source,
    error,
  };
  if (at !== undefined) result.at = at;
  if (isByTime !== undefined) result.isByTime = isByTime;
  return result;
}

function readShedItem(json: unknown): NonNullable<Beat['shed']>[number] | null {
  if (!isFields(json)) return null;
  const { service, reason, failed, streak, streakMs, lastMs, limit } = json;
  if (!(isText(service, 0, Infinity) && SERVICE.test(service))) return null;
  if (!isText(reason, 1, 32)) return null;
  if (!isWhole(failed, 0, Infinity)) return null;
  if (!isWhole(streak, 0, Infinity)) return null;
  if (!isNumber(streakMs, 0, Infinity)) return null;
  if (!isNumber(lastMs, 0, Infinity)) return null;
  if (limit !== undefined && !isWhole(limit, 0, Infinity)) return null;
  const result: NonNullable<Beat['shed']>[number] = { service, reason, failed, streak, streakMs, lastMs };
  if (limit !== undefined) result.limit = limit;
  return result;
}

function readFaultedItem(json: unknown): NonNullable<Beat['faulted']>[number] | null {
  if (!isFields(json)) return null;
  const { nodeId, incarnation, why, windowMs, count, failed, status, latencyMs, peers } = json;
  if (!(isText(nodeId, 0, Infinity) && NODE_ID.test(nodeId))) return null;
  if (!isWhole(incarnation, 1, Infinity)) return null;
  if (!(why === 'errors' || why === 'slow')) return null;
  if (!isNumber(windowMs, 0, Infinity)) return null;
  if (!isWhole(count, 0, Infinity)) return null;
  if (!isWhole(failed, 0, Infinity)) return null;
  if (status !== undefined && !isWhole(status, 100, 999)) return null;
  if (!isNumber(latencyMs, 0, Infinity)) return null;
  const peersRead = readPeers(peers);
  if (peersRead === null) return null;
  const result: NonNullable<Beat['faulted']>[number] = {
    nodeId,
    incarnation,
    why,
    windowMs,
    count,
    failed,
    latencyMs,
    peers: peersRead,
  };
  if (status !== undefined) result.status = status;
  return result;
}

function readPeers(json: unknown): NonNullable<Beat['faulted']>[number]['peers'] | null {
  if (!isFields(json)) return null;
  const { members, count, failed, latencyMs } = json;
  if (!isWhole(members, 0, Infinity)) return null;
  if (!isWhole(count, 0, Infinity)) return null;
  if (!isWhole(failed, 0, Infinity)) return null;
  if (!isNumber(latencyMs, 0, Infinity)) return null;
  const result: NonNullable<Beat['faulted']>[number]['peers'] = { members, count, failed, latencyMs };
  return result;
}

function readUnreachedItem(json: unknown): NonNullable<Beat['unreached']>[number] | null {
  if (!isFields(json)) return null;
  const { nodeId, incarnation, why } = json;
  if (!(isText(nodeId, 0, Infinity) && NODE_ID.test(nodeId))) return null;
  if (!isWhole(incarnation, 1, Infinity)) return null;
  if (!(why === 'no-name' || why === 'refused' || why === 'timeout' || why === 'unreachable')) return null;
  const result: NonNullable<Beat['unreached']>[number] = { nodeId, incarnation, why };
  return result;
}

function readVitals(json: unknown): Beat['vitals'] | null {
  if (!isFields(json)) return null;
  const { cpuProcess, cpuHost, memory, eventLoopDelayMs, errorRate, checks, unmeasured } = json;
  if (!isNumber(cpuProcess, 0, 1)) return null;
  if (!isNumber(cpuHost, 0, 1)) return null;
  if (!isNumber(memory, 0, 1)) return null;
  if (!isNumber(eventLoopDelayMs, 0, Infinity)) return null;
  if (!isNumber(errorRate, 0, 1)) return null;
  const checksRead = readList(checks, 32, readChecksItem);
  if (checksRead === null) return null;
  const unmeasuredRead = unmeasured === undefined ? undefined : readUnmeasured(unmeasured);
  if (unmeasuredRead === null) return null;
  const result: Beat['vitals'] = { cpuProcess, cpuHost, memory, eventLoopDelayMs, errorRate, checks: checksRead };
  if (unmeasuredRead !== undefined) result.unmeasured = unmeasuredRead;
  return result;
}

function readUnmeasured(json: unknown): NonNullable<Beat['vitals']['unmeasured']> | null {
  if (!isFields(json)) return null;
  const { heartbeat, cpu, memory, eventLoop, errors } = json;
  if (heartbeat !== undefined && !(typeof heartbeat === 'boolean')) return null;
  if (cpu !== undefined && !(typeof cpu === 'boolean')) return null;
  if (memory !== undefined && !(typeof memory === 'boolean')) return null;
  if (eventLoop !== undefined && !(typeof eventLoop === 'boolean')) return null;
  if (errors !== undefined && !(typeof errors === 'boolean')) return null;
  const result: NonNullable<Beat['vitals']['unmeasured']> = {};
  if (heartbeat !== undefined) result.heartbeat = heartbeat;
  if (cpu !== undefined) result.cpu = cpu;
  if (memory !== undefined) result.memory = memory;
  if (eventLoop !== undefined) result.eventLoop = eventLoop;
  if (errors !== undefined) result.errors = errors;
  return result;
}

function readChecksItem(json: unknown): Beat['vitals']['checks'][number] | null {
  if (!isFields(json)) return null;
  const { name, ok, detail, critical, verdict } = json;
  if (!isText(name, 1, 64)) return null;
  if (!(typeof ok === 'boolean')) return null;
  if (detail !== undefined && !isText(detail, 0, 256)) return null;
  if (critical !== undefined && !(typeof critical === 'boolean')) return null;
  const verdictRead =
    verdict === undefined
      ? undefined
      : (readVerdictHanging(verdict) ??
        readVerdictFailing(verdict) ??
        readVerdictNotFetching(verdict) ??
        readVerdictPartitionStill(verdict) ??
        readVerdictCrashed(verdict) ??
        readVerdictNoCodec(verdict) ??
        readVerdictRefused(verdict));
  if (verdictRead === null) return null;
  const result: Beat['vitals']['checks'][number] = { name, ok };
  if (detail !== undefined) result.detail = detail;
  if (critical !== undefined) result.critical = critical;
  if (verdictRead !== undefined) result.verdict = verdictRead;
  return result;
}

function readVerdictRefused(
  json: unknown,
): Extract<NonNullable<Beat['vitals']['checks'][number]['verdict']>, { kind: 'refused' }> | null {
  if (!isFields(json)) return null;
  const { kind, group, code, topic } = json;
  if (!(kind === 'refused')) return null;
  if (!isText(group, 0, 256)) return null;
  if (!isText(code, 0, 256)) return null;
  if (topic !== undefined && !isText(topic, 0, 256)) return null;
  const result: Extract<NonNullable<Beat['vitals']['checks'][number]['verdict']>, { kind: 'refused' }> = {
    kind,
    group,
    code,
  };
  if (topic !== undefined) result.topic = topic;
  return result;
}

function readVerdictNoCodec(
  json: unknown,
): Extract<NonNullable<Beat['vitals']['checks'][number]['verdict']>, { kind: 'no-codec' }> | null {
  if (!isFields(json)) return null;
  const { kind, group, codec } = json;
  if (!(kind === 'no-codec')) return null;
  if (!isText(group, 0, 256)) return null;
  if (!isText(codec, 0, 256)) return null;
  const result: Extract<NonNullable<Beat['vitals']['checks'][number]['verdict']>, { kind: 'no-codec' }> = {
    kind,
    group,
    codec,
  };
  return result;
}

function readVerdictCrashed(
  json: unknown,
): Extract<NonNullable<Beat['vitals']['checks'][number]['verdict']>, { kind: 'crashed' }> | null {
  if (!isFields(json)) return null;
  const { kind, group, error, record } = json;
  if (!(kind === 'crashed')) return null;
  if (!isText(group, 0, 256)) return null;
  if (!isText(error, 0, 256)) return null;
  const recordRead = record === undefined ? undefined : readRecord(record);
  if (recordRead === null) return null;
  const result: Extract<NonNullable<Beat['vitals']['checks'][number]['verdict']>, { kind: 'crashed' }> = {
    kind,
    group,
    error,
  };
  if (recordRead !== undefined) result.record = recordRead;
  return result;
}

function readRecord(
  json: unknown,
): NonNullable<
  Extract<NonNullable<Beat['vitals']['checks'][number]['verdict']>, { kind: 'crashed' }>['record']
> | null {
  if (!isFields(json)) return null;
  const { topic, partition, offset } = json;
  if (!isText(topic, 0, 256)) return null;
  if (!isWhole(partition, 0, Infinity)) return null;
  if (!isWhole(offset, -1, Infinity)) return null;
  const result: NonNullable<
    Extract<NonNullable<Beat['vitals']['checks'][number]['verdict']>, { kind: 'crashed' }>['record']
  > = { topic, partition, offset };
  return result;
}

function readVerdictPartitionStill(
  json: unknown,
): Extract<
  NonNullable<Beat['vitals']['checks'][number]['verdict']>,
  { kind: 'partition-still' | 'partition-withheld' | 'rebalancing' }
> | null {
  if (!isFields(json)) return null;
  const { kind, group, topic, partition, stillMs, waiting } = json;
  if (!(kind === 'partition-still' || kind === 'partition-withheld' || kind === 'rebalancing')) return null;
  if (!isText(group, 0, 256)) return null;
  if (!isText(topic, 0, 256)) return null;
  if (!isWhole(partition, 0, Infinity)) return null;
  if (!isWhole(stillMs, 0, Infinity)) return null;
  if (!isWhole(waiting, 0, Infinity)) return null;
  const result: Extract<
    NonNullable<Beat['vitals']['checks'][number]['verdict']>,
    { kind: 'partition-still' | 'partition-withheld' | 'rebalancing' }
  > = { kind, group, topic, partition, stillMs, waiting };
  return result;
}

function readVerdictNotFetching(
  json: unknown,
): Extract<
  NonNullable<Beat['vitals']['checks'][number]['verdict']>,
  { kind: 'not-fetching' | 'not-releasing' }
> | null {
  if (!isFields(json)) return null;
  const { kind, group, topic, partition, stillMs, waiting } = json;
  if (!(kind === 'not-fetching' || kind === 'not-releasing')) return null;
  if (!isText(group, 0, 256)) return null;
  if (!isText(topic, 0, 256)) return null;
  if (!isWhole(partition, 0, Infinity)) return null;
  if (!isWhole(stillMs, 0, Infinity)) return null;
  if (!isWhole(waiting, 0, Infinity)) return null;
  const result: Extract<
    NonNullable<Beat['vitals']['checks'][number]['verdict']>,
    { kind: 'not-fetching' | 'not-releasing' }
  > = { kind, group, topic, partition, stillMs, waiting };
  return result;
}

function readVerdictFailing(
  json: unknown,
): Extract<NonNullable<Beat['vitals']['checks'][number]['verdict']>, { kind: 'failing' | 'repeating' }> | null {
  if (!isFields(json)) return null;
  const { kind, group, topic, partition, stillMs, waiting, offset, count, error } = json;
  if (!(kind === 'failing' || kind === 'repeating')) return null;
  if (!isText(group, 0, 256)) return null;
  if (!isText(topic, 0, 256)) return null;
  if (!isWhole(partition, 0, Infinity)) return null;
  if (!isWhole(stillMs, 0, Infinity)) return null;
  if (!isWhole(waiting, 0, Infinity)) return null;
  if (!isWhole(offset, -1, Infinity)) return null;
  if (!isWhole(count, 0, Infinity)) return null;
  if (!isText(error, 0, 256)) return null;
  const result: Extract<NonNullable<Beat['vitals']['checks'][number]['verdict']>, { kind: 'failing' | 'repeating' }> = {
    kind,
    group,
    topic,
    partition,
    stillMs,
    waiting,
    offset,
    count,
    error,
  };
  return result;
}

function readVerdictHanging(
  json: unknown,
): Extract<
  NonNullable<Beat['vitals']['checks'][number]['verdict']>,
  { kind: 'hanging' | 'outlasting' | 'not-advancing' | 'uncommitted' }
> | null {
  if (!isFields(json)) return null;
  const { kind, group, topic, partition, stillMs, waiting, offset } = json;
  if (!(kind === 'hanging' || kind === 'outlasting' || kind === 'not-advancing' || kind === 'uncommitted')) return null;
  if (!isText(group, 0, 256)) return null;
  if (!isText(topic, 0, 256)) return null;
  if (!isWhole(partition, 0, Infinity)) return null;
  if (!isWhole(stillMs, 0, Infinity)) return null;
  if (!isWhole(waiting, 0, Infinity)) return null;
  if (!isWhole(offset, -1, Infinity)) return null;
  const result: Extract<
    NonNullable<Beat['vitals']['checks'][number]['verdict']>,
    { kind: 'hanging' | 'outlasting' | 'not-advancing' | 'uncommitted' }
  > = { kind, group, topic, partition, stillMs, waiting, offset };
  return result;
}

function readResources(json: unknown): Beat['resources'] | null {
  if (!isFields(json)) return null;
  const { cores, memoryBytes } = json;
  if (!(isNumber(cores, -Infinity, Infinity) && cores > 0)) return null;
  if (!(isNumber(memoryBytes, -Infinity, Infinity) && memoryBytes > 0)) return null;
  const result: Beat['resources'] = { cores, memoryBytes };
  return result;
}

/** Whether the numbers that change from beat to beat are within the limits of the schema. */
export function hasValidReadings({ seq, sentMonoMs, sentUnixMs, mainLagMs, vitals }: Beat): boolean {
  return (
    isWhole(seq, 1, Infinity) &&
    isNumber(sentMonoMs, 0, Infinity) &&
    isWhole(sentUnixMs, 0, Infinity) &&
    isNumber(mainLagMs, 0, Infinity) &&
    isNumber(vitals.cpuProcess, 0, 1) &&
    isNumber(vitals.cpuHost, 0, 1) &&
    isNumber(vitals.memory, 0, 1) &&
    isNumber(vitals.eventLoopDelayMs, 0, Infinity) &&
    isNumber(vitals.errorRate, 0, 1)
  );
}
