/** Routes that fail, also where the members' other routes work or requests are few. */
import type { RouteReport } from '@muster/contracts';
import { asSentence, plain, spellCount, spellNames, spellNumber } from '@muster/explain';
import { failingAmong, type Figures, formatFailure, sinceMsOf } from '@muster/reports';
import type { Facts, Watched } from './facts.js';
import { isServing } from './standing.js';
import type { Service, Trouble } from './trouble.js';

type Reported = RouteReport & { readonly member: Watched };

export const ROUTE_ADVICE = 'Look at what this route calls, and at what was deployed last.';

const isHandler = (route: string): boolean => route.startsWith('handler ');
const failedOf = (reports: readonly Reported[]): number =>
  reports.reduce((sum, { failures }) => sum + Math.max(failures.failed, failures.streak), 0);

/** The reports of each route, the worst route first. */
function routesOf(members: readonly Watched[], { reports }: Facts): Reported[][] {
  const all = members.flatMap((member) => {
    const report = reports?.of(member);
    return report?.isStale === false ? report.routes.map((route) => ({ ...route, member })) : [];
  });
  return [...Map.groupBy(all, ({ route }) => route).values()].sort((a, b) => failedOf(b) - failedOf(a));
}

/** For members that are known to fail: their worst route. Empty if they name none. */
export function worstRoute(members: readonly Watched[], facts: Facts): string {
  const [worst] = routesOf(members, facts);
  return worst === undefined ? '' : sentenceOf(worst);
}

export function failingRoutes({ name, own, isOpen }: Service, facts: Facts): Trouble | null {
  const serving = own.filter(isServing);
  // A record that always fails is a problem of its group.
  const isStuck = own.some(({ failing }) => failing?.cause === 'stuck');
  const [worst, ...others] = routesOf(serving, facts)
    .map((reports) => failingOf(reports, serving.length, isOpen))
    .filter(([first]) => first !== undefined && !(isStuck && isHandler(first.route)));
  if (worst?.[0] === undefined) return null;
  const members = [...new Set([worst, ...others].flat().map(({ member }) => member))];
  const more =
    others.length === 0 ? '' : ` Failing too: ${spellNames(others.map(([first]) => plain(first?.route ?? '')))}.`;
  return {
    kind: 'failing',
    title: `${name} fails ${worst[0].route}`,
    reason: `${sentenceOf(worst)}${more}`,
    advice: ROUTE_ADVICE,
    members,
    openedAtUnixMs: Math.round(facts.nowUnixMs - sinceMsOf(worst)),
  };
}

/** A member without failures does not report the route. It is taken to get as many requests as those that do. */
function failingOf(reports: readonly Reported[], memberCount: number, isOpen: boolean): Reported[] {
  const n = Math.floor(reports.reduce((sum, one) => sum + one.n, 0) / reports.length);
  const others = Array.from({ length: memberCount - reports.length }, (): Figures => ({ n }));
  // Kafka clients repeat a failed record at once.
  const only = reports.some(({ route }) => isHandler(route)) ? 'quiet' : undefined;
  const failing = new Set(failingAmong([...reports, ...others], { isOpen, only }));
  return reports.filter((one) => failing.has(one));
}

function sentenceOf(reports: readonly Reported[]): string {
  const [worst] = reports.toSorted((a, b) => failedOf([b]) - failedOf([a]));
  if (worst === undefined) return '';
  const total = reports.reduce((sum, { n, failures }) => sum + Math.max(n, failures.streak), 0);
  const versions = [...new Set(reports.flatMap(({ member }) => member.tags['version'] ?? []))];
  const version = versions.length === 0 ? '' : ` (version ${spellNames(versions)})`;
  const where = spellNames(reports.map(({ member }) => member.nodeId));
  const share = `${spellNumber(failedOf(reports))} of its last ${spellCount(total, isHandler(worst.route) ? 'message' : 'request')}`;
  return asSentence(`${worst.route} failed ${share} on ${where}${version}: ${formatFailure(worst.failures)}`);
}
