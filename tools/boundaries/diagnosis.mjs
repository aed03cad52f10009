/** The rules of the diagnosis in `libs/cores/problems`: its stages have an order, and words and severities one home each. */
import { posix } from 'node:path';
import ts from 'typescript';
import { importsOf } from './imports.mjs';

const ROOT = 'libs/cores/problems/src/';
const STAGES = ['input', 'topology', 'symptoms', 'links', 'incidents', 'severity', 'verdict', 'text'];
/** These folders run the stages and keep their results. */
const DRIVERS = ['state', 'step'];
/** Reads the texts of foreign errors, and none of our own sentences. */
const PROSE_READER = 'input/prose.ts';
/** This function of it reads a `reason` that an application's own check has written. */
const FOREIGN_REASON_READER = 'parseConsumerError';
/** Redacts and erases finished texts. */
const REWRITER = 'state/quoted-texts.ts';
/** These files make the names of suspects, which are stored identifiers, and shorten texts without reading them. */
const NAME_MAKERS = ['verdict/suspects.ts', 'input/limits.ts'];
/** These folders decide after the text is made. They may add entries to a timeline, and use nothing else of text/. */
const LATE_DECIDERS = ['state', 'notify', 'silences'];
const TIMELINE_WORDS = 'text/timeline.js';
const SEVERITY_HOME = 'severity/severity.ts';

const OWN_SENTENCES = ['reason', 'title', 'advice', 'effect', 'evidence', 'impact'];
const PROSE_FIELDS = [...OWN_SENTENCES, 'detail', 'error'];
const SEVERITIES = ['critical', 'warning'];
/** A word beside a space. Keys and ids have none. */
const PROSE = /[a-z][.,:;]? | [a-z]/i;

const folderOf = (file) => file.split('/')[0];
const placeOf = (file) => (STAGES.includes(folderOf(file)) ? STAGES.indexOf(folderOf(file)) : STAGES.length);

/** The names that the index of `@muster/reports` exports from its file on the last words of processes. */
export const textExportsOf = (index) =>
  importsOf(index).flatMap(({ specifier, names }) => (specifier.endsWith('/last-words.js') ? names : []));

/** What a file of the product breaks, each with its line. `reportTexts`: the text functions of `@muster/reports`. */
export function diagnosisFaultsIn(where, source, reportTexts) {
  if (!where.startsWith(ROOT)) return [];
  const file = where.slice(ROOT.length);
  const isStage = STAGES.includes(folderOf(file));
  const withLine = ([node, text]) => ({
    line: source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1,
    text,
  });
  const textUses = LATE_DECIDERS.includes(folderOf(file)) ? importsFromText(file, source) : [];
  if (!isStage && !DRIVERS.includes(folderOf(file))) return textUses.map(withLine);
  const hasWords = folderOf(file) === 'text' || [PROSE_READER, REWRITER, ...NAME_MAKERS].includes(file);
  const nodes = nodesOf(source);
  return [
    ...textUses,
    ...laterImports(file, source),
    ...(hasWords ? [] : [...textImports(source, reportTexts), ...sentences(nodes)]),
    ...(hasWords || !isStage ? [] : proseReads(nodes)),
    ...(file === PROSE_READER ? sentenceReads(nodes) : []),
    ...(file === SEVERITY_HOME ? [] : severities(nodes)),
  ].map(withLine);
}

function nodesOf(source) {
  const nodes = [];
  const visit = (node) => {
    nodes.push(node);
    ts.forEachChild(node, visit);
  };
  visit(source);
  return nodes;
}

const laterImports = (file, source) =>
  importsOf(source)
    .filter(({ specifier }) => specifier.startsWith('.'))
    .filter(({ specifier }) => placeOf(posix.join(posix.dirname(file), specifier)) > placeOf(file))
    .map(({ node, specifier }) => [
      node,
      `must not import '${specifier}': the order is ${STAGES.join(', ')}, the rest`,
    ]);

const importsFromText = (file, source) =>
  importsOf(source)
    .map(({ node, specifier }) => ({ node, specifier, target: posix.join(posix.dirname(file), specifier) }))
    .filter(({ target }) => folderOf(target) === 'text' && target !== TIMELINE_WORDS)
    .map(({ node, specifier }) => [node, `must not import '${specifier}': decisions read the verdict, and no text`]);

/** Of `@muster/explain`, only the predicates and the readers of facts count as free of text. */
const textImports = (source, reportTexts) =>
  importsOf(source).flatMap(({ node, specifier, names }) =>
    names
      .filter((name) =>
        specifier === '@muster/explain'
          ? !/^(?:is[A-Z]|(?:cause|exit|reason)Of$)/.test(name)
          : specifier === '@muster/report-texts' ||
            (specifier === '@muster/reports' && (name === '*' || reportTexts.includes(name))),
      )
      .map((name) => [node, `must not import '${name}' of ${specifier}: sentences are built in text/`]),
  );

const sentences = (nodes) =>
  nodes
    .filter((node) => (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node)) && PROSE.test(node.text))
    .map((node) => [node, `must not hold the words '${node.text}': sentences are built in text/`]);

const severities = (nodes) =>
  nodes
    .filter((node) => ts.isStringLiteralLike(node) && SEVERITIES.includes(node.text))
    .map((node) => [node, `must not name '${node.text}': only ${SEVERITY_HOME} chooses a severity`]);

const proseReads = (nodes) =>
  nodes
    .filter((node) => PROSE_FIELDS.includes(fieldReadBy(node)) && !isPresenceTest(node))
    .map((node) => [node, `must not read '${fieldReadBy(node)}': hand the object to ${PROSE_READER}`]);

/** A `detail` is foreign only inside facts. That of a mark is our own sentence. */
const sentenceReads = (nodes) =>
  nodes
    .filter((node) => !isInside(node, FOREIGN_REASON_READER))
    .filter(
      (node) => OWN_SENTENCES.includes(fieldReadBy(node)) || /^(?:\w+\.)*failing\??\.detail$/.test(node.getText()),
    )
    .map((node) => [node, `must not read '${fieldReadBy(node)}': it is our own sentence, so read its facts`]);

const isInside = (node, name) =>
  ts.findAncestor(node, (outer) => ts.isVariableDeclaration(outer) && outer.name.getText() === name) !== undefined;

function fieldReadBy(node) {
  if (ts.isPropertyAccessExpression(node)) return node.name.text;
  if (ts.isElementAccessExpression(node) && ts.isStringLiteralLike(node.argumentExpression))
    return node.argumentExpression.text;
  if (ts.isBindingElement(node) && ts.isObjectBindingPattern(node.parent)) return (node.propertyName ?? node.name).text;
  return undefined;
}

/** `x.error === undefined`, `x.error !== undefined` or `!x.error`. */
function isPresenceTest({ parent }) {
  if (ts.isPrefixUnaryExpression(parent)) return parent.operator === ts.SyntaxKind.ExclamationToken;
  return (
    ts.isBinaryExpression(parent) &&
    ['===', '!=='].includes(parent.operatorToken.getText()) &&
    parent.right.getText() === 'undefined'
  );
}
