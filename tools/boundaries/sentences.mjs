/**
 * Refuses code that takes one of Muster's own sentences apart. Their facts are fields, so any sentence may be reworded.
 */
import ts from 'typescript';

/** The fields, and the variables named after them, that hold a sentence of ours. */
const SENTENCES = new Set(['reason', 'detail', 'update', 'withheld', 'doubt', 'title', 'impact', 'effect', 'advice']);
const STRING_READS = new Set(
  'startsWith endsWith includes indexOf search match matchAll replace replaceAll split'.split(' '),
);
const PATTERN_READS = new Set(['test', 'exec']);
/** The code that makes, stores or shows members and problems. */
const CHECKED =
  /^(?:libs\/(?:cores|features)\/|apps\/(?:cli|coordinator|dashboard|gateway)\/|apps\/consumer\/src\/history\/)/;
const EXEMPT = [
  // The sentences of released versions can no longer change.
  'libs/cores/upgrade/',
  // These search for what the user has typed.
  'apps/cli/src/commands/dlq/dlq.ts',
  'apps/cli/src/commands/problems/silence-request.ts',
  // These only lay a text out: they find a name at its start, or the backticks around a command.
  'apps/dashboard/src/pages/overview/services.tsx',
  'apps/dashboard/src/pages/service/status.ts',
  'libs/cores/problems/src/text/of-consumers.ts',
  'libs/cores/problems/src/text/title.ts',
  'libs/cores/explain/src/advice.ts',
  'libs/cores/report-texts/src/commands.ts',
  // These leave out what a message would say twice, or erase the paths of routes.
  'libs/cores/problems/src/notify/text.ts',
  'libs/cores/problems/src/state/quoted-texts.ts',
  // The `detail` of a consumer's passing check is a state and a member id, in a fixed form.
  'libs/cores/consumption/src/check.ts',
  // This `reason` is a code.
  'libs/cores/reports/src/processes/shed.ts',
];

/** The name by which a value is read: `reason` in `member?.reason` and in `plain(reason).trim()`. */
function nameOf(node) {
  if (ts.isIdentifier(node)) return node.text;
  if (ts.isPropertyAccessExpression(node)) return node.name.text;
  if (ts.isParenthesizedExpression(node)) return nameOf(node.expression);
  if (ts.isBinaryExpression(node) && node.operatorToken.getText() === '??') return nameOf(node.left);
  if (!ts.isCallExpression(node)) return undefined;
  const { expression, arguments: given } = node;
  if (ts.isPropertyAccessExpression(expression)) return given.length === 0 ? nameOf(expression.expression) : undefined;
  return expression.getText() === 'plain' ? nameOf(given[0]) : undefined;
}

/** The value to which the node applies a pattern, or which it compares with words. */
function subjectOf(node) {
  if (ts.isBinaryExpression(node) && ['===', '!=='].includes(node.operatorToken.getText()))
    return ts.isStringLiteralLike(node.right) && node.right.text.includes(' ') ? node.left : undefined;
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const method = node.expression.name.text;
  if (PATTERN_READS.has(method)) return node.arguments[0];
  return STRING_READS.has(method) ? node.expression.expression : undefined;
}

/** What a file of the product breaks, each with its line. */
export function sentenceReadsIn(where, source) {
  if (!CHECKED.test(where) || EXEMPT.some((path) => where.startsWith(path))) return [];
  const faults = [];
  const visit = (node) => {
    const subject = subjectOf(node);
    const name = subject && nameOf(subject);
    if (SENTENCES.has(name))
      faults.push({
        line: source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1,
        text: `must not parse '${name}': give the fact a field in the contracts`,
      });
    ts.forEachChild(node, visit);
  };
  visit(source);
  return faults;
}
