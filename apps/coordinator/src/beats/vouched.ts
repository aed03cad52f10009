/**
 * Tracks which members proved their identity with a token. The agreed state cannot show this: it may come from the bus,
 * which others can write to. Every coordinator hears every member by direct lane or HTTP, so each tracks it locally.
 */
import type { Beat, MemberRecord } from '@muster/contracts';
import type { Access } from '@muster/observability';

type Claim = Pick<Beat, 'incarnation' | 'service' | 'httpUrl' | 'tags'>;

export class Vouched {
  private readonly claims = new Map<string, Claim & { readonly authorization: string }>();

  constructor(
    private readonly access: Pick<Access, 'isOpen' | 'why'>,
    private readonly membersMax: number,
  ) {}

  /** Records a beat whose credential was already verified for its node. */
  note({ nodeId, incarnation, service, httpUrl, tags }: Beat, authorization: string | undefined): void {
    if (this.access.isOpen || authorization === undefined) return;
    const known = this.claims.get(nodeId);
    if (known === undefined && this.claims.size >= this.membersMax) return;
    if (known !== undefined && known.incarnation > incarnation) return;
    this.claims.set(nodeId, { incarnation, service, httpUrl, tags, authorization });
  }

  /** Whether the record matches an authenticated beat; undefined if no token is required. */
  holds(record: MemberRecord): boolean | undefined {
    if (this.access.isOpen) return undefined;
    const claim = this.claims.get(record.nodeId);
    return claim !== undefined && isSame(claim, record);
  }

  /** To be called when tokens changed. */
  judgeAgain(): void {
    for (const [nodeId, { authorization }] of this.claims)
      if (this.access.why('agent', authorization, [nodeId]) !== null) this.claims.delete(nodeId);
  }

  forget(nodeId: string): void {
    this.claims.delete(nodeId);
  }
}

function isSame(one: Claim, other: Claim): boolean {
  const names = Object.keys(one.tags);
  return (
    one.incarnation === other.incarnation &&
    one.service === other.service &&
    one.httpUrl === other.httpUrl &&
    names.length === Object.keys(other.tags).length &&
    names.every((name) => one.tags[name] === other.tags[name])
  );
}
