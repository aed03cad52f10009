/** Finds the doc comments of the fields of the contracts' schemas, so that a document need not repeat them. */
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript';

/** Maps each exported object schema, and each object written inside one, to the comments of its fields by name. */
export async function readFieldComments(libraryFolder) {
  const comments = new Map();
  for (const file of globSync(join(libraryFolder, 'src', '*.ts')).filter((path) => !path.endsWith('.spec.ts'))) {
    const source = ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest, true);
    const exported = await import(pathToFileURL(join(libraryFolder, 'dist', `${basename(file, '.ts')}.js`)).href);
    for (const statement of source.statements.filter(ts.isVariableStatement))
      for (const { name, initializer } of statement.declarationList.declarations)
        collect(initializer, exported[name.getText()], comments);
  }
  return comments;
}

function collect(expression, schema, comments) {
  const object = objectIn(schema);
  const literal = expression && object && firstLiteralIn(expression);
  if (!literal) return;
  const fields = literal.properties.filter((field) => field.name !== undefined);
  comments.set(object, {
    ...Object.fromEntries(fields.map((field) => [field.name.getText(), commentOf(field)])),
    ...comments.get(object),
  });
  for (const { name, initializer } of fields) collect(initializer, object.shape[name.getText()], comments);
}

/** Looks through `optional`, `array` and the like. */
function objectIn(schema) {
  if (schema?.def === undefined) return undefined;
  return schema.def.type === 'object' ? schema : objectIn(schema.def.innerType ?? schema.def.element);
}

const firstLiteralIn = (node) => (ts.isObjectLiteralExpression(node) ? node : ts.forEachChild(node, firstLiteralIn));

const commentOf = (field) =>
  ts.getTextOfJSDocComment(ts.getJSDocCommentsAndTags(field).at(-1)?.comment)?.replaceAll('\n', ' ');
