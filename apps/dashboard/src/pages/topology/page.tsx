/** Services, calls and topics: as a picture where it stays legible, and always as a list. */
import type { CallTarget, Problem, Topology } from '@muster/contracts';
import { formatCount } from '@muster/explain';
import { listTakenNames } from '@muster/membership';
import { type ReactNode, useMemo, useState } from 'react';
import { Link } from 'wouter';
import { ownDependenciesOf } from '../../data/external-hosts.js';
import { useIsKnown, useMembers } from '../../data/hooks.js';
import { useProblems, useTopology } from '../../data/sources.js';
import { Button } from '../../parts/button.js';
import { Page, Section } from '../../parts/page.js';
import { Shape } from '../../parts/shape.js';
import { NARROW, useMedia } from '../../parts/use-media.js';
import { calledByRows, callerRows, callsRows } from '../service/observed.js';
import ties from '../service/page.module.css';
import { foldedOf, shownServicesOf } from '../service/status.js';
import { CallRow, CallsNote, ReadRow, ReadsNote } from '../service/ties.js';
import { type Box, dependencyBox, graphOf } from './graph.js';
import { ACROSS, DOWN, layoutOf } from './layout.js';
import styles from './page.module.css';
import { BoxLink, Picture } from './picture.js';

/** With more lines, only the list is shown. */
const LINES_MAX = 60;
const TROUBLED_MAX = 6;

export function TopologyPage(): ReactNode {
  const [isKnown, topology, problems] = [useIsKnown(), useTopology(), useProblems()?.problems];
  return isKnown && topology && problems ? <Known {...{ topology, problems }} /> : <Page title="Topology" />;
}

function Known({
  topology,
  problems,
}: {
  readonly topology: Topology;
  readonly problems: readonly Problem[];
}): ReactNode {
  const members = useMembers();
  const [isUnfolded, setIsUnfolded] = useState(false);
  const flow = useMedia(NARROW) ? DOWN : ACROSS;
  const { folded, graph, layout } = useMemo(() => {
    const own = foldedOf(members, problems);
    const services = shownServicesOf(members, problems);
    const shown = graphOf(topology, services, isUnfolded ? [] : own, problems, listTakenNames(members));
    const lines = shown.lines.length > LINES_MAX ? [] : shown.lines;
    return { folded: own, graph: shown, layout: layoutOf(lines, (id) => shown.boxes.get(id)?.kind === 'topic', flow) };
  }, [members, problems, topology, isUnfolded, flow]);

  const services = [...graph.boxes.values()].filter(({ kind }) => kind === 'service');
  const troubled = [...graph.boxes].filter(([, { shape }]) => shape === 'down' || shape === 'degraded');
  const worstFirst = troubled.toSorted(([, a], [, b]) => Number(b.shape === 'down') - Number(a.shape === 'down'));
  const worst = worstFirst[0]?.[1].shape;
  const strays = topology.reads.filter(({ service }) => service === null);
  return (
    <Page
      title="Topology"
      status={worst ? [worst, `${troubled.length} in trouble`] : ['healthy', formatCount(services.length, 'service')]}
      about={
        <>
          <p>
            Who calls whom and who reads which topic, as far as Muster sees it. It does not see who writes to a topic.
          </p>
          <CallsNote of={topology} />
        </>
      }
    >
      {worst && <InTrouble of={worstFirst} />}
      {layout.lines.length > 0 && (
        <Section title="Picture" isQuiet>
          <Picture worstId={worstFirst[0]?.[0]} graph={graph} layout={layout} />
        </Section>
      )}
      {graph.lines.length > LINES_MAX && <p className={ties.none}>There are too many lines for a picture.</p>}
      <ReadsNote of={topology} />
      <Dependencies of={ownDependenciesOf(topology)} />
      <Section
        title="By service"
        more={
          folded.length > 0 && (
            <Button onClick={() => setIsUnfolded(!isUnfolded)}>{isUnfolded ? 'Hide' : 'Show'} Muster’s own</Button>
          )
        }
      >
        <ul className={styles.list}>
          {services.map((box) => (
            <Entry key={box.name} box={box} topology={topology} />
          ))}
        </ul>
      </Section>
      {strays.length === 0 ? null : (
        <Section title="Groups without a known member">
          <ul className={ties.ties}>
            {strays.map((read, at) => (
              <ReadRow key={at} read={read} />
            ))}
          </ul>
        </Section>
      )}
    </Page>
  );
}

/** The answer comes before the picture, which may reach beyond a phone's screen. */
const InTrouble = ({ of }: { readonly of: readonly (readonly [id: string, box: Box])[] }): ReactNode => (
  <ul className={styles.trouble} aria-label="In trouble">
    {of.slice(0, TROUBLED_MAX).map(([id, { kind, name, href, shape }]) => (
      <li key={id}>
        <Link href={href}>
          {shape && <Shape state={shape} label={shape} />} {kind === 'topic' ? `${name} (Kafka)` : name}
        </Link>
      </li>
    ))}
    {of.length > TROUBLED_MAX && <li>and {of.length - TROUBLED_MAX} more</li>}
  </ul>
);

const Dependencies = ({ of }: { readonly of: readonly CallTarget[] }): ReactNode =>
  of.length === 0 ? null : (
    <Section title="Dependencies" id="dependencies">
      <ul className={styles.list}>
        {of.map((dependency) => (
          <li key={dependency.key}>
            <BoxLink {...dependencyBox(dependency)} />
            <div className={styles.callers}>
              <h3>Called by</h3>
              <ul className={ties.ties}>{callerRows(dependency)}</ul>
            </div>
          </li>
        ))}
      </ul>
    </Section>
  );

function Entry({ box, topology }: { readonly box: Box; readonly topology: Topology }): ReactNode {
  const { name } = box;
  const { routes, calls, reads } = topology;
  const parts: readonly (readonly [string, readonly ReactNode[]])[] = [
    [
      'Routes',
      [...new Set(routes.flatMap(({ service, prefix }) => (service === name ? prefix : [])))].map((prefix) => (
        <li key={prefix}>
          <code>{prefix}</code>
        </li>
      )),
    ],
    [
      'Called by',
      [
        ...calledByRows(topology, name),
        ...calls.filter(({ to }) => to === name).map((call, at) => <CallRow key={at} name={call.from} call={call} />),
      ],
    ],
    [
      'Calls',
      [
        ...callsRows(topology, name),
        ...calls.filter(({ from }) => from === name).map((call, at) => <CallRow key={at} name={call.to} call={call} />),
      ],
    ],
    ['Reads', reads.filter(({ service }) => service === name).map((read, at) => <ReadRow key={at} read={read} />)],
  ];
  return (
    <li>
      <BoxLink {...box} />
      {parts.map(([title, rows]) => (
        <div key={title}>
          {rows.length === 0 ? null : (
            <>
              <h3>{title}</h3>
              <ul className={ties.ties}>{rows}</ul>
            </>
          )}
        </div>
      ))}
    </li>
  );
}
