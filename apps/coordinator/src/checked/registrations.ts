/** Carries out requests about checked members at the leader, with the rights that an agent of that member needs. */
import { TIMERS, type Timers } from '@muster/base';
import { findRegistered, type Found, isListed, registeredOf, withChecks } from '@muster/checks';
import { type ClusterRequest, invalidRegistration, type Registrar } from '@muster/cluster-api';
import type {
  Reason,
  RegistrationAction,
  RegistrationRequest,
  RegistrationResult,
  RegistrationTarget,
} from '@muster/contracts';
import { describeRejection, DispensableCount, type Registered, type RegistrationCommand } from '@muster/membership';
import { Reach } from '@muster/prober';
import { Reports } from '@muster/reports';
import { Access, AppError, SERVICE_CONFIG } from '@muster/service-host';
import { Inject, Injectable } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import type { CoordinatorConfig } from '../config.js';
import { AtLeader, NotNow } from '../leader/at-leader.js';
import { whyInadmissible } from './admissible.js';
import { Checker } from './checker.js';
import { ReportRelay } from './report-relay.js';

type Report = Extract<RegistrationAction, { kind: 'report' }>['body'];
type Draft<C = RegistrationCommand> = C extends unknown ? Omit<C, 'term' | 'atUnixMs'> : never;

const refused = (reason: string): AppError => new AppError('REGISTRATION_REFUSED', reason, { statusCode: 409 });

@Injectable()
export class Registrations implements Registrar {
  private readonly dispensable = new DispensableCount(() => true);

  constructor(
    private readonly cluster: Cluster,
    private readonly checker: Checker,
    private readonly relay: ReportRelay,
    private readonly atLeader: AtLeader,
    private readonly access: Access,
    private readonly reach: Reach,
    private readonly reports: Reports,
    @Inject(SERVICE_CONFIG) private readonly config: CoordinatorConfig,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'nowUnixMs'>,
  ) {}

  async perform(action: RegistrationAction, request: ClusterRequest): Promise<RegistrationResult> {
    const { authorization } = request.headers;
    if (action.kind === 'report' && action.body.isRelayed === true) return this.report(action.body, authorization);
    return this.atLeader.perform(request, () => {
      this.atLeader.requireFounded();
      if (!this.cluster.leaderState().isLeader) throw new NotNow('this coordinator has not caught up with the log yet');
      return this.asLeader(action, authorization);
    });
  }

  private asLeader(
    action: RegistrationAction,
    authorization: string | undefined,
  ): Promise<RegistrationResult> | RegistrationResult {
    if (action.kind === 'register') return this.register(action.body, authorization);
    if (action.kind === 'report') return this.report(action.body, authorization);
    const { registered, check } = this.find(action.body, authorization);
    const { nodeId, registration } = registered;
    switch (action.kind) {
      case 'deregister':
        this.refuseListed(nodeId);
        return this.propose({ kind: 'deregister', nodeId, reason: { kind: 'deregistered', cause: 'request' } });
      case 'maintenance': {
        const { isOn, reason: comment } = action.body;
        return this.propose({ kind: 'maintain', nodeId, isOn, reason: { kind: 'maintenance', isOn, comment } });
      }
      case 'add-check': {
        const { add } = action.body;
        // In Consul's API only the default check has no id. The first real check replaces it.
        const kept = registration.checks.filter(({ id, name }) =>
          add.id === undefined
            ? name !== add.name
            : id !== add.id && (id !== undefined || registered.checked.consul === undefined),
        );
        return this.replace(withChecks(registered, [...kept, add]), { kind: 'checks-changed', change: 'added' });
      }
      case 'remove-check': {
        // Removing a check is always allowed, even if the registration exceeds the current limits.
        this.refuseListed(nodeId);
        const kept = registration.checks.filter((one) => one !== check);
        return this.propose({
          kind: 'register',
          ...withChecks(registered, kept),
          reason: { kind: 'checks-changed', change: 'removed' },
        });
      }
    }
  }

  private register(request: RegistrationRequest, authorization: string | undefined): Promise<RegistrationResult> {
    const { nodeId, service, consul } = request;
    const { membership } = this.cluster;
    const before = membership.member(nodeId);
    this.access.check('agent', authorization, [{ nodeId, service }]);
    const { membersMax } = this.config.coordinator;
    const excess = membership.size - membersMax;
    if (before === undefined && excess >= 0 && excess >= this.dispensable.in(membership)) {
      this.reports.limits.refuse('members', service);
      throw refused(`this coordinator keeps ${membersMax} members: raise coordinator.membersMax`);
    }
    const origin = { source: consul === undefined ? 'api' : 'consul', isAuthenticated: !this.access.isOpen };
    return this.replace(registeredOf(request, origin), {
      kind: 'registered',
      source: consul === undefined ? 'api' : 'consul',
    });
  }

  private replace(registered: Registered, reason: Reason): Promise<RegistrationResult> {
    this.refuseListed(registered.nodeId);
    const fault = whyInadmissible(registered, this.reach);
    if (fault !== null) throw invalidRegistration(fault);
    return this.propose({ kind: 'register', ...registered, reason });
  }

  /** Refuses API changes to a member from the file, unless `coordinator.membersFile` is no longer set. */
  private refuseListed(nodeId: string): void {
    const member = this.cluster.membership.member(nodeId);
    if (member !== undefined && isListed(member) && this.config.coordinator.membersFile !== undefined)
      throw refused(`${nodeId} is in coordinator.membersFile: change it there`);
  }

  private report(report: Report, authorization: string | undefined): RegistrationResult {
    const { registered, check: named } = this.find(report, authorization);
    const { nodeId, registration } = registered;
    const check = named ?? registration.checks.find(({ ttlMs }) => ttlMs !== undefined);
    if (check?.ttlMs === undefined)
      throw invalidRegistration(
        `${named === undefined ? nodeId : `the check ${named.name}`} has no TTL, and takes no reports`,
      );
    const { status, note, isRelayed } = report;
    this.checker.report(nodeId, check.name, { result: status, detail: note || `it reports ${status}` });
    if (isRelayed !== true) this.relay.handOn({ nodeId, check: check.name, status, note }, authorization);
    return this.resultOf(nodeId, false);
  }

  private find(target: RegistrationTarget, authorization: string | undefined): Extract<Found, { kind: 'found' }> {
    const found = findRegistered(target, this.cluster.membership);
    if (found.kind !== 'found')
      throw found.kind === 'ambiguous'
        ? refused(found.reason)
        : new AppError('REGISTRATION_UNKNOWN', found.reason, { statusCode: 404 });
    const { nodeId, profile } = found.registered;
    this.access.check('agent', authorization, [{ nodeId, service: profile.service }]);
    return found;
  }

  private async propose(draft: Draft): Promise<RegistrationResult> {
    const { term } = this.cluster.leaderState();
    const proposed = await this.cluster.propose({ ...draft, term, atUnixMs: this.timers.nowUnixMs() });
    if (proposed.kind === 'withdrawn') throw new NotNow('it was withdrawn');
    if (proposed.kind === 'unavailable') {
      if (proposed.code === 'refused') throw refused(proposed.reason);
      if (proposed.code !== 'unknown') throw new NotNow(proposed.reason);
      const message = `it is not known whether that was done: ${proposed.reason}. Send it again, which does no harm`;
      throw new AppError('NOT_COMMITTED', message, { statusCode: 503 });
    }
    const { outcome } = proposed;
    if (outcome.kind !== 'rejected') return this.resultOf(draft.nodeId, true);
    if (outcome.rejection.kind === 'already') return this.resultOf(draft.nodeId, false);
    if (outcome.rejection.kind === 'has-agent') throw refused(describeRejection(outcome.rejection));
    // Another log entry was applied first. The retry sees its result.
    throw new NotNow(describeRejection(outcome.rejection));
  }

  private resultOf(nodeId: string, changed: boolean): RegistrationResult {
    return { nodeId, changed, index: this.cluster.membership.member(nodeId)?.record.index ?? 0 };
  }
}
