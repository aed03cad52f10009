/** SQL that reading and expiry share, so that expiry deletes only rows that no query would read. */

export const unixMsOf = (column: string): string => `round(date_part('epoch', ${column}) * 1000)`;

/**
 * The changes that match `filter`, with the time of each member's previous change, and `is_obsolete`: the change says
 * nothing about the time from $1 on. That holds if a newer one replaced it before $1, or if the member had left by
 * then. The latest change of a service stays, because it shows that the service existed.
 */
export const changesSince = (filter: string): string => `
  SELECT c.*, c.ctid AS row_id, lag(time) OVER life AS previous_time,
    time < $1 AND (
      COALESCE(lead(time) OVER life < $1, false)
      OR to_status = 'LEFT' AND (source, log_index) NOT IN (
        SELECT source, max(log_index) FROM member_change WHERE ${filter} AND time < $1 GROUP BY source, service)
    ) AS is_obsolete
  FROM member_change c WHERE ${filter}
  WINDOW life AS (PARTITION BY node_id, source ORDER BY incarnation, log_index, log_ordinal)`;
