/**
 * Parses the messages from coordinators. Invalid input gives null, and never an exception.
 *
 * The parser is written by hand for the fields that an agent uses, because the contract schemas would double the
 * worker's memory. A test checks that the parser and the schemas agree.
 */
import { jsonIn } from '@muster/base';
import type { BeatResult, CoordinatorMessage, ProbeTarget } from '@muster/contracts';

type Fields = Readonly<Record<string, unknown>>;
const OUTCOMES = ['accepted', 'stale', 'rejected'] as const;
const NODE_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$/;
const PROBE_URL = /^tcp:\/\/(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9._-]+):\d{1,5}$/;
const URL_LENGTH_MAX = 512;
const REASON_LENGTH_MAX = 512;
const TIME_LIMIT_MS_MIN = 10;
const TIME_LIMIT_MS_MAX = 10_000;
const OUTLIER_MS_MAX = 10_000;

export const readCoordinatorMessage = (line: string): CoordinatorMessage | null => coordinatorMessageIn(jsonIn(line));

export function coordinatorMessageIn(json: unknown): CoordinatorMessage | null {
  const from = asFields(json);
  if (from?.['v'] !== 1) return null;
  const { kind } = from;
  if (kind === 'welcome') return welcome(from);
  if (kind === 'heard') return readAck(from);
  if (kind === 'probe') return probe(from);
  if (kind === 'outlier') return outlier(from);
  return kind === 'drain' ? drain(from) : null;
}

function welcome(from: Fields): CoordinatorMessage | null {
  const { coordinatorId, knownIncarnation, isGone, wantsCompactBeats, coordinatorCount, kafkaPrefix } = from;
  if (kafkaPrefix !== null && !isText(kafkaPrefix)) return null;
  if (coordinatorCount !== undefined && !isCount(coordinatorCount, 0)) return null;
  if (!isNodeId(coordinatorId) || !isKnown(knownIncarnation)) return null;
  if (!isFlag(isGone) || !isFlag(wantsCompactBeats)) return null;
  return {
    v: 1,
    kind: 'welcome',
    coordinatorId,
    knownIncarnation,
    ...(isGone === undefined ? {} : { isGone }),
    ...(wantsCompactBeats === undefined ? {} : { wantsCompactBeats }),
    ...(kafkaPrefix === undefined ? {} : { kafkaPrefix }),
    ...(coordinatorCount === undefined ? {} : { coordinatorCount }),
  };
}

function readAck({ seq, result, reconnectSpreadMs }: Fields): CoordinatorMessage | null {
  if (reconnectSpreadMs !== undefined && !isCount(reconnectSpreadMs, 0)) return null;
  const spread = reconnectSpreadMs === undefined ? {} : { reconnectSpreadMs };
  const read = beatResult(asFields(result));
  return isCount(seq, 1) && read !== null ? { v: 1, kind: 'heard', seq, result: read, ...spread } : null;
}

function beatResult(from: Fields | null): BeatResult | null {
  if (from === null) return null;
  const { nodeId, knownIncarnation, reason, warning } = from;
  const outcome = OUTCOMES.find((known) => known === from['outcome']);
  if (outcome === undefined || !isKnown(knownIncarnation) || (nodeId !== null && typeof nodeId !== 'string'))
    return null;
  if (!isText(reason) || !isText(warning)) return null;
  return {
    nodeId,
    outcome,
    knownIncarnation,
    ...(reason !== undefined && { reason }),
    ...(warning !== undefined && { warning }),
  };
}

function probe({ id, target, timeLimitMs }: Fields): CoordinatorMessage | null {
  const read = probeTarget(asFields(target));
  if (read === null || !isCount(id, 0) || !isCount(timeLimitMs, TIME_LIMIT_MS_MIN) || timeLimitMs > TIME_LIMIT_MS_MAX)
    return null;
  return { v: 1, kind: 'probe', id, target: read, timeLimitMs };
}

function probeTarget(from: Fields | null): ProbeTarget | null {
  if (from === null) return null;
  const { nodeId, incarnation, probeUrl, httpUrl } = from;
  if (!isNodeId(nodeId) || !isCount(incarnation, 1)) return null;
  const isProbeUrlSound = probeUrl === null || (isUrl(probeUrl) && PROBE_URL.test(probeUrl));
  const isHttpUrlSound = httpUrl === null || (isUrl(httpUrl) && /^https?:\/\//.test(httpUrl) && URL.canParse(httpUrl));
  return isProbeUrlSound && isHttpUrlSound ? { nodeId, incarnation, probeUrl, httpUrl } : null;
}

function drain({ isDraining, reason, index }: Fields): CoordinatorMessage | null {
  if (typeof isDraining !== 'boolean' || typeof reason !== 'string' || reason.length > REASON_LENGTH_MAX) return null;
  if (index === undefined) return { v: 1, kind: 'drain', isDraining, reason };
  return isCount(index, 0) ? { v: 1, kind: 'drain', isDraining, reason, index } : null;
}

function outlier({ isEjected, forMs }: Fields): CoordinatorMessage | null {
  if (typeof isEjected !== 'boolean' || !isCount(forMs, 0) || forMs > OUTLIER_MS_MAX) return null;
  return { v: 1, kind: 'outlier', isEjected, forMs };
}

const asFields = (value: unknown): Fields | null =>
  typeof value === 'object' && value !== null ? (value as Fields) : null;
const isFlag = (value: unknown): value is boolean | undefined => value === undefined || typeof value === 'boolean';
const isText = (value: unknown): value is string | undefined => value === undefined || typeof value === 'string';
const isNodeId = (value: unknown): value is string => typeof value === 'string' && NODE_ID.test(value);
const isCount = (value: unknown, least: number): value is number =>
  Number.isSafeInteger(value) && (value as number) >= least;
const isKnown = (value: unknown): value is number | null => value === null || isCount(value, 1);
const isUrl = (value: unknown): value is string => typeof value === 'string' && value.length <= URL_LENGTH_MAX;
