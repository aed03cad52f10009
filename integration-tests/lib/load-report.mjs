/**
 * Prints the table of the load test from {load, detection, stopped, downMsMax, availabilityMin} on stdin; exit code 1
 * when a check failed. It says when the machine had no CPU to spare.
 */
import { readFileSync } from 'node:fs';

const { load, detection, stopped, downMsMax, availabilityMin } = JSON.parse(readFileSync(0, 'utf8'));
const NAME_WIDTH = 30;
const VALUE_WIDTH = 28;
const BAD_SECONDS_SHOWN = 20;
/** A machine whose cores are busy for this share of the time has none to spare. */
const SATURATED = 0.95;
const broken = [];
const row = (name, value, promise = '', holds = true) => {
  console.log(
    `    ${name.padEnd(NAME_WIDTH)}${String(value).padEnd(VALUE_WIDTH)}${promise}${holds ? '' : '  <- failed'}`,
  );
  if (!holds) broken.push(`${name}: ${value}, required: ${promise}`);
};
const ms = (value) => (value === null ? '–' : `${value < 10 ? value.toFixed(1) : Math.round(value)} ms`);
const share = ({ ok, sent }) => (sent === 0 ? 100 : (100 * ok) / sent);
const latency = (part) => `${ms(part.p50Ms)} / ${ms(part.p99Ms)} / ${ms(part.maxMs)}`;
const mean = (samples, name) => samples.reduce((sum, sample) => sum + sample[name], 0) / samples.length;
const percent = (part) => `${Math.round(100 * part)} %`;

console.log('');
row('', 'measured', 'required');
for (const [name, part] of [
  ['POST /api/logs', load.post],
  ['GET /api/logs', load.get],
]) {
  row(`${name} sent`, `${part.sent} (${(part.sent / load.seconds).toFixed(1)}/s)`);
  row(
    `${name} succeeded`,
    `${share(part).toFixed(2)} % (${part.failed} failed)`,
    `>= ${availabilityMin} %`,
    share(part) >= availabilityMin,
  );
  row(`${name} p50/p99/max`, latency(part));
}
row(
  '/cluster/status answered',
  `${load.statusLooks - load.statusFailures} of ${load.statusLooks}`,
  'always',
  load.statusFailures === 0,
);
row('records acknowledged', load.accepted);
// A request that failed may have been acted on: the answer was lost, not the record. Beyond that the count is exact.
const isComplete =
  load.stored !== null && load.stored >= load.accepted && load.stored <= load.accepted + load.post.failed;
row(
  'records stored',
  load.stored ?? 'cannot be counted',
  load.post.failed === 0 ? 'exactly as many' : `as many, and at most ${load.post.failed} more`,
  isComplete,
);
if (detection !== null) {
  const suspect = detection.seen.find(({ status }) => status === 'SUSPECT');
  const down = detection.seen.at(-1);
  if (down !== undefined)
    row('SUSPECT after the kill', suspect === undefined ? 'not seen: straight to DOWN' : ms(suspect.atMs));
  row('DOWN after the kill', down ? ms(down.atMs) : 'not seen', `<= ${downMsMax} ms`, down?.atMs <= downMsMax);
}
if (stopped) row(`start of ${stopped}`, 'failed', 'succeeds', false);
if (load.skipped > 0) row('not sent: too many in flight', load.skipped);
if (load.cpu.length > 0) {
  row('CPU of the machine', `${percent(mean(load.cpu, 'hostBusy'))} busy`);
  row('CPU that the members got', `${mean(load.cpu, 'memberCores').toFixed(2)} cores`);
}
console.log('');
row('health scores', 'min / mean', 'statuses seen');
for (const [nodeId, { min, mean, statuses }] of Object.entries(load.scores)) {
  const hadLeftBefore = statuses.every((status) => status === 'LEFT');
  if (!hadLeftBefore) row(`  ${nodeId}`, `${min} / ${mean}`, statuses.join(' → '));
}
if (load.badSeconds.length > 0) {
  const moreCount = load.badSeconds.length - BAD_SECONDS_SHOWN;
  const seconds = load.badSeconds.slice(0, BAD_SECONDS_SHOWN).join(', ');
  console.log(
    `\n    requests failed in these seconds of the load: ${seconds}${moreCount > 0 ? ` and ${moreCount} more` : ''}`,
  );
}
for (const [why, count] of Object.entries(load.failures)) console.log(`    ${count} x ${why}`);
for (const line of broken) console.error(`\n  ✗ ${line}`);
// A lack of CPU explains late and refused answers, but no lost record.
const inTrouble = load.cpu.filter(({ second }) => load.badSeconds.length === 0 || load.badSeconds.includes(second));
if (broken.length > 0 && (isComplete || load.stored === null) && mean(inTrouble, 'hostBusy') >= SATURATED)
  console.error(
    `\n  The machine was the limit: its cores were ${percent(mean(inTrouble, 'hostBusy'))} busy, and the members got ` +
      `${mean(inTrouble, 'memberCores').toFixed(2)} cores. Stop other programs, or lower --rate.`,
  );
process.exitCode = broken.length === 0 ? 0 : 1;
