/** What the stats and the topology of the dashboards show, on a real Prometheus, while a real cluster loses its processes. */
import { eventually } from '@muster/testing';
import { dashboardQueries, type Prometheus, startPrometheus, withPrometheus } from '../testing/prometheus.js';
import { StartedCluster } from '../testing/started-cluster.js';

const STEP_MS_MAX = 90_000;
const cluster = new StartedCluster();
const queriesOf = (type: string) => dashboardQueries().filter(({ panel }) => panel?.type === type);

/** These stats describe other processes than coordinators, and stay true without them. */
const OF_OTHER_PROCESSES =
  /^(agents: (Frozen|Heartbeats lost|Threads replaced)|gateway: Gateways|pipeline: (Bus|Database)|gossip: Disagreement)$/;

/** The colours of each stat that has thresholds. Grafana gives a missing value the colour of the first threshold. */
async function readColours(prometheus: Prometheus): Promise<Map<string, string[]>> {
  const colours = new Map<string, string[]>();
  for (const { place, expr, panel } of queriesOf('stat')) {
    const steps = panel?.fieldConfig.defaults.thresholds?.steps ?? [];
    if (steps.length < 2) continue;
    const values = (await prometheus.query(expr).catch(() => [])).map(({ value }) => Number(value[1]));
    const found = (values.length > 0 ? values : [NaN]).map(
      (value) => steps.findLast((step) => step.value === null || value >= step.value)?.color ?? '',
    );
    const name = place.replace(/^muster-|\.json/g, '');
    colours.set(name, [...(colours.get(name) ?? []), ...found]);
  }
  return colours;
}

async function listStats(prometheus: Prometheus, holds: (colours: string[]) => boolean): Promise<string[]> {
  return [...(await readColours(prometheus))].filter(([, colours]) => holds(colours)).map(([name]) => name);
}

async function readTopology(prometheus: Prometheus) {
  const [nodes = [], edges = []] = await Promise.all(
    queriesOf('nodeGraph')
      .filter(({ place }) => place.startsWith('muster-members'))
      .map(async ({ expr }) => (await prometheus.query(expr)).map(({ metric }) => metric)),
  );
  return { nodes, edges };
}

withPrometheus('with Prometheus', () => {
  test('no stat is green unless its value is known to be good now', async () => {
    expect(queriesOf('stat').filter(({ panel }) => panel?.targets?.some(({ instant }) => !instant))).toEqual([]);
    const rows = cluster.processes().filter(({ httpUrl }) => httpUrl !== null);
    const prometheus = await startPrometheus(rows.map(({ role, httpUrl }) => ({ job: role, url: httpUrl ?? '' })));
    const freeze = (chosen: typeof rows): void => chosen.forEach(({ pid }) => process.kill(pid as number, 'SIGSTOP'));
    const untilOnlyGreen = (claim: string, allowed: RegExp) =>
      eventually(
        claim,
        async () =>
          (await listStats(prometheus, (colours) => colours.includes('green'))).filter((name) => !allowed.test(name)),
        (names) => names.length === 0,
        STEP_MS_MAX,
      );
    try {
      // A busy machine may really skip a heartbeat, or lower a score.
      const mayBeBad = /Heartbeats lost|Live members/;
      await eventually(
        'all is green while all is well',
        async () =>
          (await listStats(prometheus, (colours) => colours.some((colour) => colour !== 'green'))).filter(
            (name) => !mayBeBad.test(name),
          ),
        (names) => names.length === 0,
        STEP_MS_MAX,
      );
      const { nodes, edges } = await readTopology(prometheus);
      expect(nodes).toContainEqual(expect.objectContaining({ id: 'producer', mainstat: 'serving', color: 'green' }));
      expect(nodes).toContainEqual(
        expect.objectContaining({ title: 'producer-2', mainstat: expect.stringMatching(/^\d+$/) }),
      );
      expect(edges).toHaveLength(rows.length);
      expect(new Set(edges.flatMap(({ source, target }) => [source, target]))).toEqual(
        new Set(nodes.map(({ id }) => id)),
      );

      const coordinators = rows.filter(({ role }) => role === 'coordinator');
      for (const [claim, frozen] of [
        ['a quorum', coordinators.slice(1)],
        ['any coordinator', coordinators],
      ] as const) {
        freeze(frozen);
        await eventually(
          `Prometheus has lost ${claim}`,
          () => prometheus.query('up == 0'),
          (down) => down.length === frozen.length,
          STEP_MS_MAX,
        );
        await untilOnlyGreen(`nothing about the cluster is green without ${claim}`, OF_OTHER_PROCESSES);
        expect(Object.fromEntries(await readColours(prometheus))).toMatchObject({
          'overview: Quorum': ['red', 'red'],
          'raft: Quorum': ['red'],
          'gateway: Without quorum': ['red'],
        });
        expect(await readTopology(prometheus)).toEqual({ nodes: [], edges: [] });
      }
      freeze(rows);
      await untilOnlyGreen('nothing is green without any process', /^$/);
    } finally {
      for (const { pid } of rows) process.kill(pid as number, 'SIGCONT');
      await prometheus.stop();
    }
  }, 480_000);
});
