/**
 * SQL that locks tables for a change. Running consumers queue behind the lock, so behind a long reader the change gives
 * up, and the next opening tries again.
 */
export const lockBriefly = (tables: string): string => `DO $$ BEGIN
    SET LOCAL lock_timeout = '2s';
    LOCK TABLE ${tables};
    SET LOCAL lock_timeout = DEFAULT;
  EXCEPTION WHEN lock_not_available THEN
    RAISE lock_not_available USING MESSAGE = 'the upgrade waits for a long transaction on ${tables}, such as pg_dump';
  END $$`;
