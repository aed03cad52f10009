/** The SQL that reads the changes of a period by index: $1 is its start, $2 its end, and $3 a name. Pure. */

export const unixMsOf = (column: string): string => `round(date_part('epoch', ${column}) * 1000)`;

/**
 * The members of the period, and for each service the last one that left before, because it shows that the service
 * existed. The recursion steps through the index from one service to the next.
 */
const PRESENT = `
  WITH RECURSIVE services AS (
    (SELECT service, source FROM member_life ORDER BY 1, 2 LIMIT 1)
    UNION ALL SELECT next.* FROM services s, LATERAL (
      SELECT service, source FROM member_life WHERE (service, source) > (s.service, s.source) ORDER BY 1, 2 LIMIT 1) AS next
  )
  SELECT node_id, source FROM member_life WHERE left_at >= $1 AND (first_time < $2 OR NOT has_arrived)
  UNION ALL SELECT node_id, source FROM services s, LATERAL (
    SELECT node_id FROM member_life WHERE service = s.service AND source = s.source AND left_at < $1
    ORDER BY left_at DESC LIMIT 1) AS departed`;

const LIVES = {
  all: PRESENT,
  member: 'SELECT node_id, source FROM member_life WHERE node_id = $3',
  // Also reads a member's changes in other services, which end its time in this one.
  service: `SELECT * FROM (${PRESENT}) AS present
    WHERE EXISTS (SELECT FROM member_change WHERE service = $3 AND node_id = present.node_id OFFSET 0)`,
};

const PLACE = 'incarnation, log_index, log_ordinal';
const OF_LIFE = 'FROM member_change WHERE node_id = life.node_id AND source = life.source';

/** The log gives the order, because the clocks of two leaders may differ. */
const lastBefore = (time: string, name: string): string => `LEFT JOIN LATERAL (
    SELECT ${PLACE} ${OF_LIFE} AND time < ${time} ORDER BY incarnation DESC, log_index DESC, log_ordinal DESC LIMIT 1
  ) AS ${name} ON true`;

/** SQL for the log position of the joined change `name`. If the join found none, a position before all others. */
const placeOf = (name: string): string => `(${PLACE.replaceAll(/\w+/g, `COALESCE(${name}.$&, -1)`)})`;

/**
 * For each member: its last change before the period, those within, and the first one after it, which shows whether
 * changes are missing.
 */
export const changesOf = (kind: keyof typeof LIVES): string => `
  SELECT ${unixMsOf('time')} AS "atUnixMs", c.node_id AS "nodeId", service, zone, from_status AS "from", to_status AS "to",
    marks, failing, standing, reason, reason_facts::text AS "reasonFacts", is_removed AS "isRemoved",
    c.source, c.incarnation::float8, c.log_index::float8 AS index, c.log_ordinal AS ordinal,
    is_snapshot AS "isSnapshot"
  FROM (${LIVES[kind]}) AS life ${lastBefore('$1', 'at_start')} ${lastBefore('$2', 'at_end')}, LATERAL (
    SELECT * ${OF_LIFE} AND (${PLACE}) BETWEEN ${placeOf('at_start')} AND ${placeOf('at_end')}
    UNION ALL (SELECT * ${OF_LIFE} AND (${PLACE}) > ${placeOf('at_end')} ORDER BY ${PLACE} LIMIT 1)
  ) AS c`;

/** Writers list the columns by name, because users may have added columns in between. */
export const CHANGE_COLUMNS = `node_id, source, incarnation, log_index, log_ordinal, time, service, zone, from_status,
  to_status, marks, reason, is_snapshot, failing, standing, reason_facts, is_removed`;
