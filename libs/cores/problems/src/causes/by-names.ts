/** Last words and failing checks that name a dependency. */
import { failedCheckIn, lastWordsIn, formatCount } from '@muster/explain';
import { addressIn, CLEAR_SHARE, type Crashes, isConnectionLost, quotes } from '@muster/reports';
import { type Facts, type Finding, nameIn, serviceKey, type Watched } from '../find/facts.js';
import { isExcused, isServing } from '../find/member-status.js';
import { countOf, failedOf, type MemberEdge, slowOf } from './edges.js';
import type { Link } from './graph.js';

/** A node whose last words or failing check point to the problem with this key. */
export interface Naming extends Pick<Watched, 'nodeId' | 'service'> {
  readonly key: string;
}

type Crash = Omit<Crashes, 'count' | 'gapMs' | 'version'>;
export type NamingCrash = Crash & Naming & { readonly url: string };

/** The product names by which drivers and people refer to the server behind a URL. */
const PRODUCTS: readonly (readonly [url: RegExp, text: RegExp])[] = [
  [/^postgres:|:5432$/, /\bpg\b|postgres|typeorm|prisma|\bdb\b|database|terminating connection/i],
  [/:(?:3306|1433)$/, /sql|maria|tedious|typeorm|prisma|\bdb\b|database/i],
  [/:27017$/, /mongo|\bdb\b|database/i],
  [/^redis:|:6379$/, /redis|cache/i],
  [/^kafka:/, /kafka|broker/i],
  [/:5672$/, /amqp|rabbit|broker/i],
];
const ADDRESS = /(?:[a-z\d][\w.-]{0,252}|::1):\d{2,5}\b/gi;
const SOURCE_LINE = /\.[cm]?[jt]sx?:|^\d+:/;

const portOf = (place: string): string => place.slice(place.lastIndexOf(':'));

export const placesIn = (text: string): string[] =>
  (text.match(ADDRESS) ?? [])
    .filter((one) => !SOURCE_LINE.test(one))
    .flatMap((one) => addressIn(`tcp://${one.replace('::1', 'localhost')}`)?.place ?? []);

/** The one of `urls` that the text refers to. Errors quote the resolved address, so sometimes only the port matches. */
function urlIn(text: string, urls: readonly string[]): string | undefined {
  const places = placesIn(text);
  const exact = urls.find((url) => places.includes(addressIn(url)?.place ?? ''));
  const fitting = new Set(
    urls.filter((url) =>
      places.length > 0
        ? places.some((place) => /^[\d.]+:/.test(place) && portOf(place) === portOf(url))
        : PRODUCTS.some(([isOf, isNamed]) => isOf.test(url) && isNamed.test(text)),
    ),
  );
  return exact ?? (fitting.size === 1 ? [...fitting][0] : undefined);
}

/** The key of each address that is called or checked. */
export type Keys = ReadonlyMap<string, string>;

/** Exit reports expire after some minutes. For older crashes, use the last words in the reason of a DOWN member. */
function crashesOf({ reports, members, nowUnixMs }: Facts): Crash[] {
  if (reports === undefined) return [];
  const reported = new Set(reports.crashes.map(({ nodeId }) => nodeId));
  const older = members
    .filter((one) => one.status === 'DOWN' && !isExcused(one) && !reported.has(one.nodeId))
    .map((member) => {
      const { nodeId, service, reason, changedAtUnixMs } = member;
      const agoMs = nowUnixMs - changedAtUnixMs;
      const targets = reports.of(member)?.calls.map(({ to }) => to) ?? [];
      return {
        nodeId,
        service,
        firstAgoMs: agoMs,
        lastAgoMs: agoMs,
        isAtStart: false,
        lastWords: lastWordsIn(reason),
        targets,
      };
    });
  return [...older, ...reports.crashes];
}

/** The text decides only where the agent could not link the error, as in a bundle, or without the preload before its start. */
const isOfLostConnection = ({ class: known, via, lastWords }: Crash): boolean =>
  via
    ? ['connect', 'timeout', 'auth', 'overload'].includes(known ?? '')
    : known !== 'bug' && isConnectionLost(lastWords);

/** A crash counts until its member serves again, or fails in another way. */
export function namingCrashes(facts: Facts, keys: Keys): NamingCrash[] {
  const { reports, members } = facts;
  const crashes = crashesOf(facts).filter(isOfLostConnection);
  if (crashes.length === 0) return [];
  const known = [...new Set([...keys.keys(), ...crashes.flatMap(({ targets }) => targets)])];
  const byId = new Map(members.map((member) => [member.nodeId, member]));
  return crashes.flatMap((crash) => {
    const { lastWords, targets, nodeId, isAtStart, service, via } = crash;
    const member = byId.get(nodeId);
    const description =
      member?.status === 'DOWN' ? lastWordsIn(member.reason) : (reports?.earlierLastWords(nodeId) ?? '');
    // The exit report may come after the verdict, or before it.
    const isOfThisProcess = crash.lastAgoMs <= (reports?.ageMs(nodeId) ?? 0);
    if (!isAtStart && !isOfThisProcess && !(via ? description !== '' : isConnectionLost(description))) return [];
    const [place] = placesIn(lastWords);
    const url = via
      ? (known.find((one) => (addressIn(one)?.place ?? one) === addressIn(via)?.place) ?? via)
      : (urlIn(lastWords, targets) ?? urlIn(lastWords, known) ?? (place && `tcp://${place}`));
    if (!url || (addressIn(url) === null && !keys.has(url))) return [];
    const key = keys.get(url) ?? `dependency/${addressIn(url)?.place}`;
    return key === serviceKey(service) ? [] : { ...crash, url, key };
  });
}

export const checkOf = ({ failing, status }: Watched): string | undefined =>
  failing?.cause === 'check' && status !== 'DOWN' ? failedCheckIn(failing.detail) : undefined;

export interface Suspects {
  readonly edges: ReadonlyMap<Watched, readonly MemberEdge[]>;
  readonly keys: Keys;
  readonly found: ReadonlyMap<string, Finding>;
}

/**
 * Links failing checks to the call on which they fail. Without one, to what they mention: a target that the member
 * fails to call, or else one that is fully down.
 */
export function namingChecks({ members, reports }: Facts, { edges, keys, found }: Suspects): Naming[] {
  const failing = members.filter((member) => checkOf(member) !== undefined);
  if (failing.length === 0) return [];
  const served = new Set(members.filter(isServing).map(({ service }) => serviceKey(service)));
  const isDown = (key: string): boolean => found.has(key) && !served.has(key);
  const urls = [...keys.keys()];
  const byText = new Map<string, string | undefined>();
  return failing.flatMap((member) => {
    const { nodeId, service } = member;
    const text = member.failing?.detail ?? '';
    const own = (edges.get(member) ?? []).filter(
      ({ calls }) => calls.failures?.streak || failedOf(calls) + slowOf(calls) >= CLEAR_SHARE * countOf(calls),
    );
    const url =
      reports?.of(member)?.failedChecks.find(({ via }) => own.some(({ calls }) => calls.to === via))?.via ??
      own.find(({ calls }) => quotes(text, calls.failures))?.calls.to ??
      urlIn(
        text,
        own.map(({ calls }) => calls.to),
      );
    if (!byText.has(text)) byText.set(text, keys.get(urlIn(text, urls) ?? ''));
    const key = keys.get(url ?? '') ?? [byText.get(text) ?? '', serviceKey(checkOf(member) ?? '')].find(isDown);
    return key === undefined || nameIn(key) === service ? [] : { nodeId, service, key };
  });
}

/** One link for each service. `verbs`: what one member did, and what several did. */
export const linksOf = (namings: readonly Naming[], evidence: string, [one, many]: readonly [string, string]): Link[] =>
  [...Map.groupBy(namings, ({ service, key }) => `${service} ${key}`).values()].flatMap((own) =>
    own.slice(0, 1).map(({ service, key }) => ({
      from: serviceKey(service),
      to: key,
      effect: 'fails',
      evidence,
      damage: `${formatCount(own.length, 'member')} ${own.length === 1 ? one : many}`,
    })),
  );
