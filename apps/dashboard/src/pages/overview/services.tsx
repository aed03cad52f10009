/** One row for each service with its figures, trouble first. Muster's own share one line while they are well. */
import type { Problem, ServiceFigures } from '@muster/contracts';
import { concerns, formatNames, formatStatuses, type ShownService, STATES } from '@muster/explain';
import { memo, type ReactNode, useMemo } from 'react';
import { Link } from 'wouter';
import { useBrakes, useLacksQuorum, useMembers } from '../../data/hooks.js';
import { serviceLink } from '../../data/links.js';
import { useServiceFigures } from '../../data/sources.js';
import { Badge } from '../../parts/badge.js';
import { Section } from '../../parts/page.js';
import { durationTextOf, workColumnsOf } from '../../parts/performance/work-columns.js';
import { Shape } from '../../parts/shape.js';
import { Sparkline } from '../../parts/sparkline.js';
import { type Column, Table } from '../../parts/table.js';
import { withStateLabels } from '../member/state-labels.js';
import { serviceStatusOf, shownServicesOf, takingOf } from '../service/status.js';
import styles from './services.module.css';

interface ServicesProps {
  readonly problems: readonly Problem[];
  /** Muster's own services that are well. */
  readonly folded: readonly string[];
  readonly isUnfolded: boolean;
  readonly onUnfold: (isUnfolded: boolean) => void;
}

interface Row {
  readonly service: ShownService;
  readonly figures: ServiceFigures | undefined;
  /** Why it is not well. Empty if an open problem says that. */
  readonly reason: string;
}

const ROWS_MAX = 25;

/** The higher, the worse. A stopped service comes last. */
function troubleOf({ service, figures }: Row): number {
  const [shape] = serviceStatusOf(service);
  if (service.isCause) return STATES.length + 1;
  if (shape === 'left') return 0;
  const isFailing = shape !== 'healthy' && Boolean(figures?.recent.failed);
  return STATES.length - STATES.indexOf(shape) + (isFailing ? 0.5 : 0);
}

const ABOUT: readonly Column<Row>[] = [
  {
    name: 'Service',
    sortBy: ({ service }) => service.name,
    cell: ({ service: { name }, figures, reason }) => (
      <>
        <Link href={serviceLink(name)}>{name}</Link>
        <small>{reason}</small>
        {figures?.recent.unknown ? (
          <small>{formatStatuses({ ...figures.recent, refused: 0, redirected: 0 })}</small>
        ) : null}
        {figures?.uncounted && <small title={figures.uncounted}>some work is not counted</small>}
      </>
    ),
  },
  {
    name: 'State',
    kind: 'state',
    sortBy: troubleOf,
    cell: ({ service }) => (
      <>
        <Badge of={serviceStatusOf(service)} /> {service.isCause && <b className={styles.cause}>cause</b>}
      </>
    ),
  },
  {
    name: 'Members',
    kind: 'count',
    sortBy: ({ service }) => service.expectedCount,
    cell: ({ service }) => (service.expectedCount === 0 ? '–' : takingOf(service).join('/')),
  },
];

/** No counted work means no traffic only if the coordinator was watching, and the agent can see all of the work. */
function workOf({ figures }: Row): ServiceFigures['recent'] | undefined {
  if (figures === undefined) return undefined;
  const isIdle = figures.uncounted === undefined && figures.lines.perSecond.slice(-3).includes(0);
  return figures.recent.count > 0 || isIdle ? figures.recent : undefined;
}

const FIGURES: readonly Column<Row>[] = [
  ...workColumnsOf(workOf),
  {
    name: 'p95',
    sortBy: ({ figures }) => figures?.recent.p95Ms,
    cell: ({ figures }) => durationTextOf(figures?.recent.p95Ms),
  },
  {
    name: '15 min',
    kind: 'line',
    cell: ({ figures }) =>
      figures && (
        <Sparkline
          values={figures.lines.perSecond}
          failedShares={figures.lines.failedShare}
          label="Rate and failures over time"
        />
      ),
  },
];

export const Services = memo(function Services({ problems, folded, isUnfolded, onUnfold }: ServicesProps): ReactNode {
  const [members, brakes, measured, lacksQuorum] = [useMembers(), useBrakes(), useServiceFigures(), useLacksQuorum()];
  const all = useMemo(() => {
    const rows = shownServicesOf(members, problems, brakes).map((service): Row => {
      const { name, reason, state } = service;
      const isTold = state === 'serving' || problems.some((problem) => concerns(problem, name));
      const figures = measured?.services.find((entry) => entry.name === name);
      return { service, figures, reason: isTold ? '' : withStateLabels(reason.replace(`${name}: `, '')) };
    });
    return rows.toSorted((a, b) => troubleOf(b) - troubleOf(a));
  }, [members, problems, brakes, measured]);
  const isFolded = ({ service }: Row): boolean => folded.includes(service.name);
  const rows = [...all.filter((row) => !isFolded(row)), ...(isUnfolded ? all.filter(isFolded) : [])];
  return (
    <Section title={lacksQuorum ? 'Services, as last known' : 'Services'} isQuiet={!lacksQuorum}>
      <Table
        rows={rows}
        columns={measured?.services.length ? [...ABOUT, ...FIGURES] : ABOUT}
        keyOf={({ service }) => service.name}
        shownMax={ROWS_MAX}
      />
      {folded.length > 0 && (
        <button
          type="button"
          className={styles.own}
          aria-expanded={isUnfolded}
          aria-label={`Muster’s own: ${formatNames(folded, 4)} ${folded.length === 1 ? 'is' : 'are'} healthy`}
          onClick={() => onUnfold(!isUnfolded)}
        >
          Muster’s own <Shape state="healthy" />
        </button>
      )}
    </Section>
  );
});
