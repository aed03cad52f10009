/** Random samples of the routable members of a large service, so that a choice costs the same at any size. */
import { type Candidate, tierOf } from './candidate.js';
import type { Random } from './config.js';

/** Draws from the caller's zone, and again from the other zones. */
const DRAWS = 8;

export class Shortlist {
  private readonly near: readonly Candidate[];
  private readonly far: readonly Candidate[];

  constructor(
    members: readonly Candidate[],
    readonly zone: string | null,
  ) {
    const routable = members.filter((member) => tierOf(member) === 'routable');
    this.near = routable.filter((member) => member.zone === zone);
    this.far = routable.filter((member) => member.zone !== zone);
  }

  draw(random: Random): readonly Candidate[] {
    return [...sample(this.near, random), ...sample(this.far, random)];
  }
}

/** May name a member twice. */
function sample(members: readonly Candidate[], random: Random): readonly Candidate[] {
  if (members.length <= DRAWS) return members;
  const drawn: Candidate[] = [];
  while (drawn.length < DRAWS) drawn.push(members[random.nextInt(members.length)] as Candidate);
  return drawn;
}
