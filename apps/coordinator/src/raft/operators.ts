/** Authorises changes of the Raft group. The bearer token must be an operator's token or the secret of the cluster. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { ClusterRequest } from '@muster/cluster-api';
import { Access, AppError } from '@muster/service-host';
import { Inject, Injectable } from '@nestjs/common';
import { GroupCredentials } from '../connections/group-credentials.js';

@Injectable()
export class Operators {
  constructor(
    @Inject(GroupCredentials) private readonly credentials: Pick<GroupCredentials, 'secrets'>,
    private readonly access: Access,
  ) {}

  /** Throws unless the request proves that it comes from an operator. */
  check(request: Pick<ClusterRequest, 'headers'>): void {
    if (!this.access.isOpen) return this.access.check('operator', request.headers.authorization);
    const { secrets } = this.credentials;
    if (secrets.length === 0)
      throw new AppError(
        'SECRET_UNSET',
        'this coordinator was started without cluster.secret, so it cannot authorise this request: set MUSTER_CLUSTER_SECRET, the same at all coordinators, and start it again',
        { statusCode: 403 },
      );
    const given = request.headers.authorization ?? '';
    if (given === '')
      throw new AppError(
        'UNAUTHENTICATED',
        'the Raft group is changed by operators only: send the header Authorization: Bearer and the secret of the cluster',
        { statusCode: 401 },
      );
    const token = /^Bearer (.+)$/i.exec(given)?.[1] ?? '';
    if (!secrets.some((secret) => isSame(token, secret)))
      throw new AppError('UNAUTHENTICATED', 'that is not the secret of this cluster (cluster.secret)', {
        statusCode: 401,
      });
  }
}

/** Compares in constant time. */
function isSame(one: string, other: string): boolean {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
  return timingSafeEqual(digest(one), digest(other));
}
