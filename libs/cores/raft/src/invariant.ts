/** A broken invariant of the algorithm. It ends the process. */
export class BrokenInvariant extends Error {
  override readonly name = 'BrokenInvariant';
}

export function invariant(holds: boolean, rule: string, facts: Readonly<Record<string, unknown>>): asserts holds {
  if (!holds) throw new BrokenInvariant(`${rule}, but: ${JSON.stringify(facts)}`);
}
