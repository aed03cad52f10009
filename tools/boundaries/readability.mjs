/**
 * Keeps functions easy to read: limits their complexity, and refuses parameter names that say nothing.
 *
 * The rules hold in every folder except those in `older-folders.json`, which were written before the rules. That list may
 * only shrink, so a new folder is always checked.
 */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import ts from 'typescript';

const COMPLEXITY_MAX = 20;
const EMPTY_NAMES = ['one'];
const OLDER_FOLDERS = new Set(JSON.parse(readFileSync(new URL('older-folders.json', import.meta.url), 'utf8')));
/** The tests of these projects are checked too. */
const DIAGNOSIS = /^libs\/cores\/(?:problems|reports|report-texts|charts|counting)\//;

const { SyntaxKind } = ts;
const BRANCHES = new Set([
  SyntaxKind.IfStatement,
  SyntaxKind.ConditionalExpression,
  SyntaxKind.ForStatement,
  SyntaxKind.ForInStatement,
  SyntaxKind.ForOfStatement,
  SyntaxKind.WhileStatement,
  SyntaxKind.DoStatement,
  SyntaxKind.CatchClause,
]);
const SHORT_CIRCUITS = new Set(['&&', '||', '??', '&&=', '||=', '??=']);

/** Returns what a file breaks, each with its line. */
export function findUnreadable(where, source, isTest) {
  const isChecked = !OLDER_FOLDERS.has(posix.dirname(where)) && (!isTest || DIAGNOSIS.test(where));
  if (!isChecked) return [];
  const faults = [];
  const add = (node, text) =>
    faults.push({ line: source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1, text });
  const visit = (node) => {
    if (isEmptyParameterName(node)) add(node, `name the parameter '${node.text}' for what it holds`);
    const complexity = ts.isFunctionLike(node) ? 1 + countBranches(node) : 0;
    if (complexity > COMPLEXITY_MAX)
      add(node, `this function has a complexity of ${complexity}, and the limit is ${COMPLEXITY_MAX}: split it`);
    ts.forEachChild(node, visit);
  };
  visit(source);
  return faults;
}

function isEmptyParameterName(node) {
  if (!ts.isIdentifier(node) || !EMPTY_NAMES.includes(node.text) || node.parent.name !== node) return false;
  const declaration = ts.isBindingElement(node.parent) ? ts.walkUpBindingElementsAndPatterns(node.parent) : node.parent;
  return ts.isParameter(declaration);
}

/** Counts as ESLint's rule `complexity` does. Inner functions count by themselves. */
function countBranches(parent) {
  let count = 0;
  ts.forEachChild(parent, (node) => {
    if (!ts.isFunctionLike(node)) count += countOwnBranches(node) + countBranches(node);
  });
  return count;
}

function countOwnBranches(node) {
  if (BRANCHES.has(node.kind) || node.questionDotToken !== undefined) return 1;
  if (ts.isBinaryExpression(node)) return SHORT_CIRCUITS.has(node.operatorToken.getText()) ? 1 : 0;
  if (ts.isParameter(node) || ts.isBindingElement(node)) return node.initializer === undefined ? 0 : 1;
  if (!ts.isCaseBlock(node)) return 0;
  // The linter proves that a switch without `default` is exhaustive. It reads like a table, so it counts once.
  return node.clauses.some(ts.isDefaultClause) ? node.clauses.length - 1 : 1;
}
