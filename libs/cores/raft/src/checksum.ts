/** Checksum of a reassembled snapshot: 32-bit FNV-1a. It detects accidents, not attacks. */

export function checksumOf(data: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < data.byteLength; at++) hash = Math.imul(hash ^ (data[at] ?? 0), 0x01000193);
  return hash >>> 0;
}
