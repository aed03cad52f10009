/** The status that an instance reports to the coordinators while it holds a lease or waits for it. */
import type { CandidateStatus } from '@muster/contracts';

export interface Candidate {
  status(): CandidateStatus;
  /** Set by whoever sends the status at present: the wait, then the held lease. */
  onChange: () => void;
  /** The leading coordinator advises the holder to give way to this member. */
  giveWay(successor: string): void;
}
