/** The past: how available services and members were, why they failed, and who was up at a moment. */
import type { MemberHistory, ServiceHistory, ServicesHistory } from '@muster/contracts';
import { availabilitySentence, servicesSentence, unknownSentence } from '@muster/explain';
import type { ReactNode } from 'react';
import { useSearchParams } from 'wouter';
import { useAnswer } from '../../data/hooks.js';
import { FaultLine } from '../../parts/fault.js';
import { Page } from '../../parts/page.js';
import { spellDate } from '../../parts/time.js';
import { periodPath } from './address.js';
import { Controls } from './controls.js';
import { Details } from './details.js';
import { Figures } from './figures.js';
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
  const path = periodPath(name ? `${kind}s/${encodeURIComponent(name)}` : 'services', params);
  const { value, fault } = useAnswer<Answer>(path, params.has('to') ? 0 : EVERY_MS);
  const unknown = value && unknownSentence('services' in value ? value.services : [value]);
  const title = name ? `History of ${name}` : 'History';
  const waiting = { headline: title, lead: fault === null ? 'Reading the history…' : '' };
  return (
    <Page title={title} {...(value === undefined ? waiting : wordsOf(value))} below={<Controls period={value} />}>
      <FaultLine fault={fault} what="The history could not be read" />
      {unknown ? <p className={styles.unknown}>{unknown}</p> : null}
      {value && ('services' in value ? <Services history={value} /> : <Details history={value} />)}
    </Page>
  );
}

function wordsOf(answer: Answer): { headline: string; lead: string } {
  return {
    headline: 'services' in answer ? servicesSentence(answer) : availabilitySentence(answer),
    lead: `From ${spellDate(answer.fromUnixMs)} to ${spellDate(answer.toUnixMs)}.`,
  };
}

const Services = ({ history }: { readonly history: ServicesHistory }): ReactNode =>
  history.services.length === 0 ? null : (
    <div className={styles.body}>
      <Figures kind="service" rows={history.services} period={history} />
      <Legend />
      <p className={styles.note}>A service is up while at least one of its members takes requests.</p>
    </div>
  );
