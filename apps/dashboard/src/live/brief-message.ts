/** Types of the brief form of the live view, from the contract. */
import type { BriefMember, BriefMessage as Message, BriefStatus } from '@muster/contracts';

export type Member = BriefMember;
export type { BriefStatus };
export type BriefMessage = Message;
export type QuorumStatus = Pick<BriefStatus, 'hasQuorum' | 'leaderId' | 'index' | 'term' | 'ageMs'>;
