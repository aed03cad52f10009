/** Reads the imports of a source file. */
import ts from 'typescript';

/** Every module a file names: imports, re-exports, import(), require(). */
export function importsOf(source) {
  const found = [];
  const visit = (node) => {
    if ((ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) && node.moduleSpecifier) {
      const typeOnly = ts.isImportDeclaration(node)
        ? node.importClause?.phaseModifier === ts.SyntaxKind.TypeKeyword ||
          node.importClause?.isTypeOnly === true ||
          (node.importClause?.name === undefined &&
            node.importClause?.namedBindings !== undefined &&
            ts.isNamedImports(node.importClause.namedBindings) &&
            node.importClause.namedBindings.elements.every((element) => element.isTypeOnly))
        : node.isTypeOnly;
      found.push({ node, specifier: node.moduleSpecifier.text, typeOnly, names: typeOnly ? [] : namesOf(node) });
    }
    const isCall =
      ts.isCallExpression(node) &&
      (node.expression.kind === ts.SyntaxKind.ImportKeyword ||
        (ts.isIdentifier(node.expression) && node.expression.text === 'require'));
    if (isCall && node.arguments[0] && ts.isStringLiteralLike(node.arguments[0]))
      found.push({ node, specifier: node.arguments[0].text, typeOnly: false, names: ['*'] });
    ts.forEachChild(node, visit);
  };
  visit(source);
  return found;
}

/** The values that a declaration takes, by their names in the other module; `*` for all. */
function namesOf({ importClause, exportClause }) {
  const elements = (importClause?.namedBindings ?? exportClause)?.elements;
  return elements?.filter((one) => !one.isTypeOnly).map((one) => (one.propertyName ?? one.name).text) ?? ['*'];
}
