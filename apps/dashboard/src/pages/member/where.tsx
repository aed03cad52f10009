/** Where a member runs, and what it says of itself. */
import type { GroupTrend } from '@muster/contracts';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { groupLink, serviceLink } from '../../data/links.js';
import type { Member } from '../../live/brief-message.js';
import { Facts } from '../../parts/facts.js';
import { LogsLink } from '../../parts/logs-link.js';
import { Section } from '../../parts/page.js';
import { Ago } from '../../parts/time.js';
import styles from './page.module.css';

const GIB = 1024 ** 3;
/** An incarnation is the time of the start in milliseconds, times 1024. Smaller ones were counted by hand. */
const STARTED_MIN = Date.UTC(2020) * 1024;

const SOURCES: Readonly<Record<string, string>> = {
  file: 'the file of members',
  api: 'the API',
  consul: "Consul's API",
};

const linkToGroup = ({ group, kafka }: GroupTrend): ReactNode => (
  <Link key={groupLink(group, kafka)} className={styles.link} href={groupLink(group, kafka)}>
    {group}
  </Link>
);

export const Where = ({
  member,
  groups,
}: {
  readonly member: Member;
  readonly groups: readonly GroupTrend[];
}): ReactNode => {
  const { nodeId, service, zone, httpUrl, tags, resources, incarnation, checked } = member;
  const { cores, memoryBytes } = resources;
  const host = `${cores} ${cores === 1 ? 'core' : 'cores'}, ${(memoryBytes / GIB).toFixed(memoryBytes < 10 * GIB ? 1 : 0)} GB`;
  const own = Object.entries(tags);
  return (
    <>
      <Section title="Where it is" more={<LogsLink to={{ nodeId }}>Its log records</LogsLink>}>
        <Facts
          of={[
            [
              'Service',
              <Link key="service" className={styles.link} href={serviceLink(service)}>
                {service}
              </Link>,
            ],
            ...(groups.length === 0 ? [] : [['Consumes in', groups.map(linkToGroup)] as const]),
            ['Zone', zone],
            ...(httpUrl === null ? [] : [['Address', httpUrl.replace(/^http:\/\//, '')] as const]),
            ...(incarnation < STARTED_MIN
              ? []
              : [
                  [
                    checked === undefined ? 'Started' : 'Registered',
                    <span key="started">
                      <Ago unixMs={Math.floor(incarnation / 1024)} /> ago
                    </span>,
                  ] as const,
                ]),
            ...(checked === undefined ? [] : [['Registered by', SOURCES[checked.source] ?? checked.source] as const]),
            // A memory size of one byte is the placeholder for an unknown host.
            ...(memoryBytes === 1 ? [] : [['Host', host] as const]),
          ]}
        />
      </Section>
      {own.length === 0 ? null : (
        <Section title="Tags">
          <Facts of={own} />
        </Section>
      )}
    </>
  );
};
