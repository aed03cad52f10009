/** Finds clocks, randomness and promises in a core. */
import ts from 'typescript';

/** What makes a core impure although it compiles. */
const CLOCKS = ['Date', 'performance', 'setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'];
const IMPURE = new Set([...CLOCKS, 'Promise', 'async', 'await', 'process', 'console', 'crypto', 'fetch']);

/** What `source` names that a core must not, each with its line. */
export function impuritiesIn(source) {
  const found = [];
  const report = (node, name) =>
    found.push({ name, line: source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1 });
  const visit = (node) => {
    if (ts.isIdentifier(node) && IMPURE.has(node.text) && !isOnlyAName(node)) report(node, node.text);
    if (node.kind === ts.SyntaxKind.AsyncKeyword || ts.isAwaitExpression(node)) report(node, 'async');
    if (isMathRandom(node, source)) report(node, 'Math.random');
    ts.forEachChild(node, visit);
  };
  visit(source);
  return found;
}

/** A property name, as in `it.process`, does not refer to a global. */
function isOnlyAName(node) {
  const { parent } = node;
  const isMember = ts.isPropertyAccessExpression(parent) && parent.name === node;
  return isMember || ts.isPropertySignature(parent) || ts.isPropertyAssignment(parent);
}

function isMathRandom(node, source) {
  if (!ts.isPropertyAccessExpression(node) || node.name.text !== 'random') return false;
  return node.expression.getText(source) === 'Math';
}
