/** Parses the JSON form of an OTLP `ExportLogsServiceRequest` one record at a time. Pure. */
import { elementsOf, isList, memberOf } from '../intake/json-spans.js';
import { parseJsonBytes } from '../reader/json.js';
import { isObject, LEVELS, type Part } from './read-request.js';

const NULL = Buffer.from('null');

/** Throws an error with the reason if the bytes are not such a request; also later, while its parts are read. */
export function parseRequest(bytes: Buffer): Part {
  const request = partOf(bytes, 0);
  if (!(LEVELS[0] in request.fields) && Object.keys(request.fields).length > 0) throw noResourceLogs();
  return request;
}

/** The list of the next level is replaced by `null` before the rest is parsed. */
function partOf(bytes: Buffer, level: number): Part {
  const name = LEVELS[level];
  const found = name === undefined ? null : memberOf(bytes, name);
  const list = found !== null && isList(bytes, found[0]) ? found : null;
  const parsed =
    list === null ? parseJsonBytes(bytes) : parseJsonBytes(bytes.subarray(0, list[0]), NULL, bytes.subarray(list[1]));
  if (parsed.kind === 'rejected')
    throw new Error(`${level === 0 ? 'it' : `one of its ${LEVELS[level - 1]}`} is ${parsed.reason}`);
  if (!isObject(parsed.value)) throw level === 0 ? noResourceLogs() : noList(LEVELS[level - 1]);
  if (name !== undefined && (parsed.value[name] ?? null) !== null) throw noList(name);
  return { fields: parsed.value, parts: list === null ? [] : partsOf(bytes.subarray(...list), level + 1) };
}

function* partsOf(list: Buffer, level: number): Generator<Part> {
  for (const span of elementsOf(list, 0)) yield partOf(list.subarray(...span), level);
}

const noResourceLogs = (): Error => new Error('it has no resourceLogs');
const noList = (name = ''): Error => new Error(`${name} must be a list of objects`);
