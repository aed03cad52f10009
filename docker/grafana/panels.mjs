/** Words that all dashboards are written in. */

const panel = (type, width) => (title, description, options) => ({ type, width, title, description, ...options });
export const stat = panel('stat', 3);
export const wideStat = panel('stat', 6);
export const half = panel('timeseries', 12);
export const table = panel('table', 12);

/** A single number; six of them fill a row. */
export const figure = (unit, thresholds) => (title, description, expr) =>
  panel('stat', 4)(title, description, { unit, thresholds, targets: [{ expr }] });

/** A third of a row of lines that begin at zero, each target as [expression, legend]. */
export const third =
  (unit) =>
  (title, description, ...targets) =>
    panel('timeseries', 8)(title, description, {
      unit,
      min: 0,
      targets: targets.map(([expr, legend]) => ({ expr, legend })),
    });
export const perSecond = third('cps');
export const counted = third('short');
export const lasting = third('s');

export const GREEN_ABOVE_ZERO = [
  { color: 'red', value: null },
  { color: 'green', value: 1 },
];
/** The first step is not green, because Grafana also uses it where there is no value. */
export const RED_ABOVE_ZERO = [
  { color: 'text', value: null },
  { color: 'green', value: 0 },
  { color: 'red', value: 1 },
];

/**
 * Keeps a value only while the coordinators have a quorum. Without one they still report the members, but decide nothing,
 * so a good value would be out of date.
 */
export const withQuorum = (expr) => `(${expr}) and on () max(cluster_has_quorum) == 1`;

/** Adds the node id to what a process says of itself; `label` narrows whose. */
export const byNode = (expr, label = 'job=~"$job", node_id=~"$node"') =>
  `(${expr}) * on (instance) group_left (node_id) muster_service_info{${label}}`;
/** What a counter grows by each second, one line per value of the labels. */
export const rateBy = (labels, metric) => `sum by (${labels}) (rate(${metric}[$__rate_interval]))`;
export const totalRate = (metric) => `sum(rate(${metric}[$__rate_interval]))`;
/** Two lines of a histogram: its median and a high quantile. */
export const quantiles = (high, metric, label, selector = '') =>
  [0.5, high].map((q) => [
    `histogram_quantile(${q}, sum by (le, ${label}) (rate(${metric}_bucket${selector}[$__rate_interval])))`,
    `{{${label}}} ${q === 0.5 ? 'median' : `${q * 100} %`}`,
  ]);

/** A picture of nodes and edges. Grafana reads the labels `id`, `title`, `source`, `target`, `mainstat` and `color`. */
export const nodeGraph = (title, description, ...exprs) =>
  panel('nodeGraph', 24)(title, description, { unit: 'short', targets: exprs.map((expr) => ({ expr })) });
/** Sets labels of every series. A string is the value, and a list names the labels whose values are joined by slashes. */
export const labelled = (expr, labels) =>
  Object.entries(labels).reduce(
    (inner, [name, value]) =>
      typeof value === 'string'
        ? `label_replace(${inner}, "${name}", "${value}", "", "")`
        : `label_join(${inner}, "${name}", "/", ${value.map((source) => `"${source}"`).join(', ')})`,
    expr,
  );
/** Moves the value of each series into the label `mainstat`, which a node graph shows. */
export const asMainStat = (labels, expr) => `count_values by (${labels}) ("mainstat", ${expr})`;
