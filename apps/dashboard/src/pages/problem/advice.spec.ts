import { splitAdvice } from './advice.js';

test.each([
  [['Look for a lock; this names it:', "SELECT pid FROM pg_stat_activity WHERE state != 'idle';"]],
  [['The oldest holds it:', 'SHOW FULL PROCESSLIST; SELECT trx_query FROM innodb_trx;']],
  [['Check the plan: SELECT orders is slow; it may lack an index.']],
])('advice is split into %j', (parts) => expect(splitAdvice(parts.join(' '))).toEqual(parts));
