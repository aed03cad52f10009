/** The past: how available services and members were, why they failed, and who was up at a moment. */
import type { Availability, MemberHistory, ServiceHistory, ServicesHistory } from '@muster/contracts';
import { availabilitySentence, servicesSentence, unknownSentence } from '@muster/explain';
import { type ReactNode, useState } from 'react';
import { useSearchParams } from 'wouter';
import { useRead } from '../../data/reads.js';
import { Page, Section } from '../../parts/page.js';
import { formatDate } from '../../parts/time.js';
import { iso, periodPath } from './address.js';
import { Controls } from './controls.js';
import { Details } from './details.js';
import { Figures } from './figures.js';
import { laterStart } from './fit.js';
import { MomentPage } from './moment.js';
import styles from './page.module.css';
import { Legend } from './strip.js';

const EVERY_MS = 30_000;

type Answer = ServicesHistory | ServiceHistory | MemberHistory;

export function HistoryPage(): ReactNode {
  const [params] = useSearchParams();
  const at = params.get('at');
  return at ? <MomentPage at={at} /> : <PeriodPage params={params} />;
}

function PeriodPage({ params }: { readonly params: URLSearchParams }): ReactNode {
  const kind = params.get('member') ? 'member' : 'service';
  const name = params.get(kind);
  const { value, isFitted } = usePeriod(name ? `${kind}s/${encodeURIComponent(name)}` : 'services', params);
  const unknown = value && unknownSentence(rowsOf(value));
  const title = name ? `History of ${name}` : 'History';
  return (
    <Page
      title={title}
      {...(value && headingOf(value, isFitted))}
      about="A service is up while at least one of its members takes requests."
    >
      <Controls period={value} isFitted={isFitted} />
      {unknown ? <p className={styles.unknown}>{unknown}</p> : null}
      {value && ('services' in value ? <Services history={value} /> : <Details history={value} />)}
    </Page>
  );
}

const rowsOf = (answer: Answer): readonly Availability[] => ('services' in answer ? answer.services : [answer]);

/** Unless the address names a period, an empty beginning is left out. */
function usePeriod(subject: string, params: URLSearchParams): { value: Answer | undefined; isFitted: boolean } {
  const [fitted, setFitted] = useState({ subject: '', from: '' });
  const isFree = !params.has('from') && !params.has('to');
  const isFitted = isFree && fitted.subject === subject;
  const path = periodPath(subject, isFitted ? new URLSearchParams({ from: fitted.from }) : params);
  const { value } = useRead<Answer>(path, { subject: 'the history', ...(!params.has('to') && { everyMs: EVERY_MS }) });
  const startUnixMs = isFree && value !== undefined ? laterStart(value, rowsOf(value)) : null;
  const isNew = startUnixMs !== null && !(isFitted && iso(startUnixMs) === fitted.from);
  if (isNew) setFitted({ subject, from: iso(startUnixMs) });
  return { value, isFitted };
}

function headingOf(answer: Answer, isFitted: boolean): { headline: string; lead: string } {
  return {
    headline: 'services' in answer ? servicesSentence(answer) : availabilitySentence(answer),
    lead: `From ${formatDate(answer.fromUnixMs)} to ${formatDate(answer.toUnixMs)}.${isFitted ? ' Nothing earlier is recorded in the last 24 hours.' : ''}`,
  };
}

const Services = ({ history }: { readonly history: ServicesHistory }): ReactNode =>
  history.services.length === 0 ? null : (
    <Section title="Services" isQuiet>
      <Figures kind="service" rows={history.services} period={history} />
      <Legend />
    </Section>
  );
