/** What members have reported, in the forms that readers get. */
import { TIMERS, type Timers } from '@muster/base';
import type { ClusterDependencies, Why } from '@muster/contracts';
import { aliasesOf, openKeys } from '@muster/problems';
import { dependenciesOf, listUncountedWork, reportedOf, withPodLastWords } from '@muster/report-texts';
import { Reports, type TargetFacts } from '@muster/reports';
import { SERVICE_CONFIG } from '@muster/service-host';
import { Inject, Injectable } from '@nestjs/common';
import { Cluster } from '../agreement/cluster.js';
import type { CoordinatorConfig } from '../config.js';
import { ProblemInputs } from '../recording/problem-inputs.js';

/** Computing the answer visits all members, so it is cached for this long. */
const SHARED_MS = 500;

@Injectable()
export class ReportViews {
  private last: { readonly atMs: number; readonly answer: ClusterDependencies } | null = null;

  constructor(
    private readonly reports: Reports,
    private readonly cluster: Cluster,
    private readonly inputs: ProblemInputs,
    @Inject(SERVICE_CONFIG) private readonly config: Pick<CoordinatorConfig, 'problems'>,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'nowMs'>,
  ) {}

  dependencies(): ClusterDependencies {
    const atMs = this.timers.nowMs();
    if (this.last !== null && atMs - this.last.atMs < SHARED_MS) return this.last.answer;
    const facts = { ...this.facts(), aliases: this.config.problems.aliases };
    const withMembers = new Set(facts.members.map(({ service }) => service));
    const jobServices = [...this.reports.baselines.services]
      .filter(([name]) => !withMembers.has(name))
      .map(([name, { programs }]) => ({ name, jobs: programs.list() }))
      .filter(({ jobs }) => jobs.length > 0);
    const uncounted = listUncountedWork(facts.members, facts.reports);
    const answer = {
      ...dependenciesOf(facts, aliasesOf(facts, this.inputs.state.carried.learned.names)),
      ...(jobServices.length > 0 && { jobServices }),
      ...(uncounted.length > 0 && { uncounted }),
    };
    this.last = { atMs, answer };
    return answer;
  }

  facts(): TargetFacts {
    return {
      members: Array.from(this.cluster.membership.all(), ({ record }) => record),
      reports: this.reports.view(this.timers.nowMs()),
      open: openKeys(this.cluster.problemState),
    };
  }

  explained(why: Why): Why {
    const record = this.cluster.membership.member(why.nodeId)?.record;
    if (record === undefined) return why;
    const view = this.reports.view(this.timers.nowMs());
    const member = withPodLastWords(record, view, this.cluster.membership.wording);
    const reported = reportedOf(member, view);
    return {
      ...why,
      ...(member !== record && { reason: member.reason, reasonFacts: member.reasonFacts }),
      ...(reported.length > 0 && { reported }),
    };
  }
}
