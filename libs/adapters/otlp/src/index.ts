/** Receives OTLP, and decodes it within limits. The producer reads all JSON that others wrote with the same parser. */
export type { OtlpExport, OtlpSignal } from './otlp-export.js';
export { Forwarder } from './forwarding/forwarder.js';
export type { Backend } from './forwarding/sender.js';
export { type ByteRange, elementsOf, endOfValue, isBlank, isList, skipBlanks } from './decoding/json-ranges.js';
export { parseJson, parseJsonBytes } from './decoding/json.js';
export { type Encoding, openRequest } from './decoding/open-request.js';
export { type Fields, isObject, listIn, objectIn, type Part } from './decoding/part.js';
export { decodeSpans } from './decoding/read-spans.js';
export { OTLP_LIMITS } from './limits.js';
export { OtlpReceiver, type OtlpReceiverOptions } from './receiving/otlp-receiver.js';
export type { RefusalKind } from './refusal.js';
