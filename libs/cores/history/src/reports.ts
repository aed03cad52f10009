/** Builds the responses of the history API from what is stored. */
import type {
  Availability,
  MemberChange,
  MemberHistory,
  MembersAt,
  Period,
  ServiceHistory,
  ServicesHistory,
} from '@muster/contracts';
import { availabilityOf, byName, worstFirst } from './availability.js';
import { contains, coverageOf, overlapOf, type SeenTerm } from './coverage.js';
import { isForgetting, isGone, memberSpans, type Span, type StoredChange } from './member-spans.js';
import { serviceSpans, withLastResort } from './service-spans.js';
import { isIn, timelineOf } from './timeline.js';

export interface StoredHistory {
  readonly changes: readonly StoredChange[];
  readonly terms: readonly SeenTerm[];
  /** Changes before this time may have been deleted; 0 if none were. */
  readonly keptFromUnixMs: number;
  readonly nowUnixMs: number;
}

export interface HistoryQuery extends Period {
  readonly stepCount: number;
  /** Maximum length of each list. */
  readonly limit: number;
}

/** Lists leave out a member that has been DOWN for longer, as the cluster does by default. */
const LISTED_DOWN_MS = 86_400_000;

export function servicesHistory(stored: StoredHistory, query: HistoryQuery): ServicesHistory {
  const coverage = knownParts(stored, query);
  const services = [...Map.groupBy(memberSpans(stored.changes), ({ change }) => change.service)]
    .filter(([, spans]) => isListed(spans, coverage))
    .map(([name, spans]) => ({
      ...availabilityOf(name, timelineOf(serviceSpans(spans), coverage, query), query, query.stepCount),
      memberFailureCount: membersOf(withLastResort(spans), coverage, { ...query, stepCount: 0 }).reduce(
        (sum, one) => sum + one.failureCount,
        0,
      ),
    }));
  return { fromUnixMs: query.fromUnixMs, toUnixMs: query.toUnixMs, services: services.sort(worstFirst) };
}

export function serviceHistory(name: string, stored: StoredHistory, query: HistoryQuery): ServiceHistory {
  const coverage = knownParts(stored, query);
  const spans = memberSpans(stored.changes).filter(({ change }) => change.service === name);
  const changes = stored.changes.filter(({ service }) => service === name);
  // Steps are computed only for the members that are returned.
  const ofMembers = withLastResort(spans);
  const all = membersOf(ofMembers, coverage, { ...query, stepCount: 0 }).sort(worstFirst);
  const shown = new Set(all.slice(0, query.limit).map((member) => member.name));
  const ofShown = ofMembers.filter(({ change }) => shown.has(change.nodeId));
  return {
    ...historyOf(name, serviceSpans(spans), { ...stored, changes }, query),
    members: membersOf(ofShown, coverage, query).sort(worstFirst),
    memberCount: all.length,
  };
}

/** `stored` needs the changes of the member's peers only if the member has had a mark. */
export function memberHistory(name: string, stored: StoredHistory, query: HistoryQuery): MemberHistory {
  const changes = stored.changes.filter(({ nodeId }) => nodeId === name);
  const spans = withLastResort(memberSpans(stored.changes)).filter(({ change }) => change.nodeId === name);
  return historyOf(name, spans, { ...stored, changes }, query);
}

export function membersAt(stored: StoredHistory, atUnixMs: number): MembersAt {
  // Periods exclude their end, but the present moment is known.
  const coverage = knownParts(
    { ...stored, nowUnixMs: stored.nowUnixMs + 1 },
    { fromUnixMs: atUnixMs, toUnixMs: atUnixMs + 1 },
  );
  const members = withLastResort(memberSpans(stored.changes))
    .filter((span) => contains(span, atUnixMs) && isListed([span], coverage))
    .map(({ condition, change }) => ({
      nodeId: change.nodeId,
      service: change.service,
      condition,
      change: condition === 'unknown' ? null : publicPart(change),
    }))
    .sort((one, other) => byName(one.service, other.service) || byName(one.nodeId, other.nodeId));
  return { atUnixMs, isKnown: coverage.length > 0, members };
}

function historyOf(name: string, spans: readonly Span[], stored: StoredHistory, query: HistoryQuery): MemberHistory {
  const timeline = timelineOf(spans, knownParts(stored, query), query);
  const outages = timeline.flatMap(({ fromUnixMs, toUnixMs, condition, cause }, at) =>
    condition === 'down' && cause !== null
      ? [{ fromUnixMs, toUnixMs, cause: publicPart(cause), next: timeline[at + 1]?.condition ?? null }]
      : [],
  );
  const changes = stored.changes
    .filter(({ atUnixMs, isSnapshot }) => !isSnapshot && contains(query, atUnixMs))
    .sort((one, other) => other.atUnixMs - one.atUnixMs || other.index - one.index || other.ordinal - one.ordinal);
  return {
    fromUnixMs: query.fromUnixMs,
    toUnixMs: query.toUnixMs,
    ...availabilityOf(name, timeline, query, query.stepCount),
    outages: outages.reverse().slice(0, query.limit),
    outageCount: outages.length,
    changes: changes.slice(0, query.limit).map(publicPart),
    changeCount: changes.length,
  };
}

const membersOf = (spans: readonly Span[], coverage: readonly SeenTerm[], query: HistoryQuery): Availability[] =>
  [...Map.groupBy(spans, ({ change }) => change.nodeId)]
    .filter(([, own]) => isListed(own, coverage))
    .map(([name, own]) => availabilityOf(name, timelineOf(own, coverage, query), query, query.stepCount));

const knownParts = ({ terms, keptFromUnixMs, nowUnixMs }: StoredHistory, period: Period): SeenTerm[] =>
  coverageOf(terms, overlapOf(period, { fromUnixMs: keptFromUnixMs, toUnixMs: Infinity }), nowUnixMs);

/** Whether any of the spans shows a member of the cluster at a known time. */
const isListed = (spans: readonly Span[], coverage: readonly SeenTerm[]): boolean =>
  spans.some(
    (span) =>
      !(span.condition === 'off' && isForgetting(span.change)) &&
      coverage.some((known) => span.change.source === known.source && isIn(known, listedPart(span))),
  );

function listedPart(span: Span): Period {
  const { fromUnixMs, toUnixMs, condition, change } = span;
  if (condition === 'unknown' || !isGone(change.to)) return span;
  return { fromUnixMs, toUnixMs: change.to === 'DOWN' ? Math.min(toUnixMs, fromUnixMs + LISTED_DOWN_MS) : fromUnixMs };
}

function publicPart({
  atUnixMs,
  nodeId,
  service,
  zone,
  from,
  to,
  marks,
  failing,
  standing,
  reason,
  reasonFacts,
}: StoredChange): MemberChange {
  const excluded = standing?.excluded;
  return {
    atUnixMs,
    nodeId,
    service,
    zone,
    from,
    to,
    marks,
    ...(failing === undefined ? {} : { failing }),
    ...(excluded && { excluded }),
    reason,
    ...(reasonFacts && { reasonFacts }),
  };
}
