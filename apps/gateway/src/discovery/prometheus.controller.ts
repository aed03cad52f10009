/** Serves members as Prometheus targets. Prometheus polls about once a minute. */
import { MEMBER_FILTERS, memberQuery } from '@muster/cluster-api';
import { targetGroups } from '@muster/discovery';
import { Allow, ApiParameters, ApiRefusals } from '@muster/service-host';
import { Controller, Get, Req } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { Catalogue } from './catalogue.js';

@Controller('cluster/discovery/prometheus')
@ApiTags('discovery')
export class PrometheusController {
  constructor(private readonly catalogue: Catalogue) {}

  @Get()
  @Allow('reader')
  @ApiOperation({
    operationId: 'getPrometheusTargets',
    summary: 'The members as targets of Prometheus, for its http_sd_configs.',
  })
  @ApiParameters(...MEMBER_FILTERS)
  @ApiOkResponse({
    description: 'one group for each member that has an address and has not left',
    standardSchema: z.array(z.object({ targets: z.array(z.string()), labels: z.record(z.string(), z.string()) })),
  })
  @ApiRefusals({ 503: 'This gateway knows nothing of the cluster yet; Prometheus keeps what it has.' })
  targets(@Req() { url }: { readonly url: string }): object {
    const isWanted = memberQuery(url);
    return targetGroups(this.catalogue.instances().filter(({ member }) => isWanted(member)));
  }
}
