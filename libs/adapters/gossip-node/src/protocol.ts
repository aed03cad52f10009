/** `@muster/gossip-node/protocol`: a bare member and the wire format. The index leaves them out, to load them lazily. */
export { CORE_CODECS } from './core-codecs.js';
export { GossipNode } from './gossip-node.js';
export { tagsOf } from './member/card.js';
export { MemberGossip } from './member/member-gossip.js';
export { decodePacket, type Secrecy } from './wire/envelope.js';
export { KeyRing, SEAL_BYTES } from './wire/key-ring.js';
export { WireError } from './wire/msgpack.js';
export { exchangeBytes, packetBytes } from './wire/sizes.js';
export { StreamReader } from './wire/stream.js';
export { encodeTags } from './wire/tags.js';
