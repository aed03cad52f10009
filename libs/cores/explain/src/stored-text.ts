/**
 * Rewords stored texts for display: reasons of members and services, the detail of the mark `failing`, exit reasons,
 * and the verdicts on consumers. Released versions compare and parse these texts, so they are stored unchanged.
 */

type Rule = readonly [stored: RegExp, shown: string];

const AT_FIRST = 'when it began to fail,';

/** Muster's own phrase begins the text, or follows the node id, the score or the label that it belongs to. */
const LEAD = String.raw`(?<=^(?:[\w.-]+: |health score [\d.]+: )?(?:a consumer is stuck: )?|; last words: |: ${AT_FIRST} )`;
const leading = (pattern: string): RegExp => new RegExp(LEAD + pattern, 'g');
const unreached = (why: string): RegExp => leading(String.raw`([\w., -]+ cannot connect to \S+: )${why}`);

/** Every rule is tied to the start of Muster's own phrase, because the rest may quote an error or an operator. */
const RULES: readonly Rule[] = [
  [/^first beat$/, 'first heartbeat'],
  [/^back after (DOWN|LEFT)$/, 'started again after it was $1'],
  [/^restarted without a word/, 'restarted without leaving'],
  [/^beats again after it was taken for dead$/, 'was marked down, and sends heartbeats again'],
  [/^beats again$/, 'sends heartbeats again'],
  [/^(\d+) beats in a row$/, '$1 heartbeats in a row'],
  [/^it does its job again$/, 'it has recovered'],
  [/^announced that it leaves$/, 'is shutting down'],
  [/^leaving, then gone$/, 'shut down'],
  [/^leaving, then silent for /, 'shutting down, then no heartbeat for '],
  [/^(DOWN|LEFT) for long$/, '$1 for a long time'],
  [/^process is gone: its lane was closed, /, 'process is gone: its connection closed, '],
  [/^(process [^;]*), as ([^;]+?) saw, /, '$1 (seen by $2), '],
  [/^process is gone/, 'process has ended'],
  [/^process does not run/, 'process is not responding'],
  [/^(no heartbeat for [^,]+), its host closed its lane, /, '$1, its connection closed, '],
  [/^its main loop has not moved for /, 'its event loop has been blocked for '],
  [/^its main loop may stand still for /, 'its event loop may be blocked for up to '],
  [/^its lane is unreliable/, 'its direct connection is unreliable'],
  [/^its beats are lost again and again/, 'its heartbeats keep getting lost'],
  [/^two processes beat under this node id/, 'two processes use this node id'],
  [/^(\d+ of \d+ members of \S+(?: cluster)?) are silent at once$/, '$1 stopped sending heartbeats at once'],
  [/^most of those that it protected are back$/, 'most of them are back'],
  [/^nobody is left to protect$/, 'none of them is suspected any more'],
  [/^no beat has reached this coordinator /, 'no heartbeat has reached this coordinator '],
  [/^(no heartbeat has reached .*): it judges nobody( there)? by silence$/, '$1: it marks no member$2 down for that'],
  [leading(String.raw`it answered (\S+ of \S+ requests?) with (\d+) in the last `), 'it returned $2 for $1 within '],
  [leading(String.raw`it failed (\S+) of (\S+ operations?) in the last `), '$1 of its $2 failed within '],
  [
    leading(String.raw`it needs (\S+ \S+) for an answer; (the other(?: \S+)?) (?=\S+ m?s\b)`),
    'it took $1 to respond; $2 ',
  ],
  [leading('its event loop is late by '), 'its event loop lags by '],
  [leading('its event loop is late$'), 'its event loop is lagging'],
  [leading('it ended on an (uncaught|unhandled) '), 'it crashed with an $1 '],
  [leading('it was ended by (?=SIG)'), 'it was killed by '],
  [unreached('nobody listens there'), '$1connection refused'],
  [unreached('nobody answers there'), '$1timed out'],
  [unreached('no way leads there'), '$1host unreachable'],
  [unreached('its name leads to no address'), '$1its name does not resolve'],
  [
    leading(String.raw`it holds (partition \d+ of "[^"]*") for group ("[^"]*")(?:,| and) has not moved for `),
    'it has made no progress on $1 in group $2 for ',
  ],
  [leading(String.raw`((?:partition \d+ of "[^"]*": )?)has not moved for `), '$1no progress for '],
  [/^([^;]*no progress [^;]*), and ((?:at least )?[\d,]+ records?) waits?(?=;|$)/, '$1, with $2 waiting'],
  [/; last words: /, '; exit reason: '],
];

/** A stored text in ordinary operations English. Text that no rule knows, such as a user's own, is left as it is. */
export const rewordStored = (text: string): string =>
  RULES.reduce((so, [stored, shown]) => so.replace(stored, shown), text);

const MEASURED = /(?<=(?:^|; |\()[\w.-]+: )(?=it (?:answered|failed|needs) \d[^;]* (?:in the last|for an answer))/g;

/** A service's reason repeats its members' marks, whose figures are never renewed, so this says when they were measured. */
export const formatServiceReason = (reason: string): string => rewordStored(reason.replace(MEASURED, `${AT_FIRST} `));
