/** Words the requests that arrive at a wrapped program and end no span, so that neither route nor error is known. */
import { formatCount, formatNames, plain } from '@muster/explain';
import { findCommonestFailure, formatTargetName } from '@muster/reports';
import { getFreshReport } from '../input/facts.js';
import { UNFINISHED_REQUESTS } from '../input/prose.js';
import { countRouteFailures } from '../symptoms/of-work.js';
import { listMembersWithSymptoms } from '../symptoms/symptom.js';
import { formatRoutes, wordWork } from './of-work.js';
import { joinSentences, listNodeIds } from './phrases.js';
import { adviseOnHang } from './runtimes.js';
import type { Wording } from './words.js';

/** Words a cause of the kind `work`, whose worst route may be the unfinished requests. */
export const wordWorkOrUnfinished: Wording<'work'> = (cause, context) => {
  const { service, routes } = cause;
  const [worst = [], ...others] = routes;
  if (worst[0]?.route !== UNFINISHED_REQUESTS) return wordWork(cause, context);
  const { name } = service;
  const members = listMembersWithSymptoms(worst);
  const arrived = `${formatCount(countRouteFailures(worst), 'request')} reached ${formatNames(listNodeIds(members))}`;
  const calls = members.flatMap((member) => getFreshReport(member, context.facts)?.calls ?? []);
  const called = formatNames([...new Set(calls.map(({ to }) => plain(formatTargetName(to))))]);
  const hangs = findCommonestFailure(worst)?.code === 'hung';
  const words = hangs
    ? {
        title: `${name}: requests are hanging`,
        reason: `${arrived}, and got no answer in time. The cause is unknown: Muster cannot see their routes, or what they wait for.`,
        advice: joinSentences(
          calls.length > 0 && `Check whether ${name} waits for ${called}: a call that hangs makes no span.`,
          adviseOnHang(service, context.facts),
        ),
      }
    : {
        title: `${name}: requests end without a span`,
        reason: `${arrived}, and were closed without a span, while fewer requests than usual have ended in one.`,
        advice: `Read the logs of ${name} for an error outside of its handlers, such as in its error page. If they show none, check what has changed in its tracing, or in the sampling of its callers.`,
      };
  return { ...words, reason: joinSentences(words.reason, formatRoutes(others, context)) };
};
