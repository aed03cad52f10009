/** From the facts to one finding for each cause. */
import { plain } from '@muster/explain';
import type { Facts, Finding, Findings } from './facts.js';
import { ofKafka } from './of-cluster.js';
import { ofDependencies, targetsIn } from './of-dependencies.js';
import { ofGroups } from './of-groups.js';
import { ofJobs } from './of-jobs.js';
import { ofServices } from './of-services.js';
import { ofZones } from './of-zones.js';

const TITLE_LENGTH_MAX = 300;
const REASON_LENGTH_MAX = 700;

/** `open`: the keys of open problems. Less is needed to keep a problem open than to open it. */
export function find(facts: Facts, open: ReadonlySet<string>): Findings {
  const zones = ofZones(facts, open);
  const groups = ofGroups(facts, open);
  const jobs = ofJobs(facts, open);
  const targets = targetsIn(facts, open);
  const dependencies = ofDependencies(targets, facts, open);
  const found = [
    ...ofKafka(facts, open),
    ...dependencies.found,
    ...zones.found,
    ...groups.found,
    ...ofServices(facts, open, zones.covering, targets),
    ...jobs.found,
  ];
  return {
    found: found.map(fitted),
    unknown: new Set([...groups.unknown, ...jobs.unknown, ...dependencies.unknown]),
    covering: zones.covering,
  };
}

const fitted = (finding: Finding): Finding => ({
  ...finding,
  title: cut(finding.title, TITLE_LENGTH_MAX),
  reason: cut(finding.reason, REASON_LENGTH_MAX),
});

function cut(given: string, lengthMax: number): string {
  const text = plain(given);
  return (text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`).toWellFormed();
}
