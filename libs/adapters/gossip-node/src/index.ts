/**
 * Sockets, encryption and packets around `@muster/gossip`.
 *
 * Every service imports this file, so it loads the protocol only for those that gossip.
 */
export { gossipOf, gossipProvider } from './member/gossip-provider.js';
export type { MemberGossip, Rumour } from './member/member-gossip.js';
