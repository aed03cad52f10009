/**
 * What the declarations of built packages say, as shapes (see shapes.mjs): functions, classes and types by name.
 *
 * Reads the packages of this workspace only. A type of another library is known by its name, so that neither its
 * declarations nor its next version matter here.
 */
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { literal, oneOf, shape } from './shapes.mjs';

const { SyntaxKind } = ts;
const SCOPE = '@muster/';

/**
 * `packages` maps a short name (`agent`) to its compiled module, without the ending. Gives a map of the same names to maps of exported
 * name -> shape. `contained` names, likewise, private libraries that these export from. `schemaOf(file, name)` gives the shape of a type that was inferred from a schema.
 */
export function declarationsOf(packages, contained, schemaOf) {
  const indexesOf = (modules) =>
    Object.fromEntries(Object.entries(modules).map(([name, path]) => [name, `${path}.d.ts`]));
  const [indexes, all] = [indexesOf(packages), indexesOf({ ...packages, ...contained })];
  const options = { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ESNext, lib: ['lib.es5.d.ts'], types: [] };
  const host = ts.createCompilerHost(options);
  host.resolveModuleNameLiterals = (literals, from) =>
    literals.map(({ text }) => ({ resolvedModule: resolve(text, from, all) }));
  const program = ts.createProgram(Object.values(indexes), options, host);
  const checker = program.getTypeChecker();
  const exported = new Map();
  const found = Object.entries(indexes).map(([name, index]) => {
    const source = program.getSourceFile(index);
    if (source === undefined) throw new Error(`${index} is missing: build the folder first`);
    const symbols = checker.getExportsOfModule(checker.getSymbolAtLocation(source));
    for (const symbol of symbols) exported.set(original(checker, symbol), `#${name}.${symbol.name}`);
    return [name, symbols];
  });
  const reader = new Reader({ checker, folders: Object.values(all).map(dirname), exported, schemaOf });
  return new Map(
    found.map(([name, symbols]) => [
      name,
      new Map(symbols.map((symbol) => [symbol.name, reader.declared(original(checker, symbol))])),
    ]),
  );
}

function resolve(name, from, indexes) {
  const file = name.startsWith('.')
    ? join(dirname(from), name.replace(/\.js$/, '.d.ts'))
    : name.startsWith(SCOPE) && indexes[name.slice(SCOPE.length)];
  return file ? { resolvedFileName: file, extension: ts.Extension.Dts } : undefined;
}

const original = (checker, symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);

/** Turns declarations and the types written in them into shapes. */
class Reader {
  constructor({ checker, folders, exported, schemaOf }) {
    this.folders = folders;
    this.checker = checker;
    this.exported = exported;
    this.schemaOf = schemaOf;
    this.underway = new Set();
  }

  declared(symbol) {
    const [first] = symbol.declarations ?? [];
    if (first === undefined) throw new Error(`${symbol.name} is exported and declared nowhere`);
    if (ts.isFunctionDeclaration(first)) return this.callable(symbol.declarations);
    if (ts.isVariableDeclaration(first))
      return first.type ? this.typed(first.type) : shape(first.initializer.getText());
    return this.named(first);
  }

  named(node) {
    if (ts.isTypeAliasDeclaration(node)) return this.typed(node.type);
    if (ts.isInterfaceDeclaration(node) || ts.isClassDeclaration(node)) {
      const found = this.members(node.members);
      if (ts.isClassDeclaration(node)) found.type = ['class'];
      for (const base of (node.heritageClauses ?? []).flatMap(({ types }) => types)) this.inherit(found, base);
      return found;
    }
    throw new Error(`${node.getText().slice(0, 80)}: exports of this kind are not read yet`);
  }

  /** Inlines the members of workspace base types. Other bases are recorded by name. */
  inherit(heir, base) {
    const declaration = this.own(original(this.checker, this.checker.getSymbolAtLocation(base.expression)));
    if (declaration === null) heir.extends = base.getText();
    else heir.parts = { ...this.named(declaration).parts, ...heir.parts };
  }

  /** Where something of this workspace is declared, else null. */
  own(symbol) {
    const [declaration] = symbol.declarations ?? [];
    const isOwn =
      declaration !== undefined &&
      this.folders.some((folder) => declaration.getSourceFile().fileName.startsWith(folder));
    return isOwn ? declaration : null;
  }

  members(members) {
    const parts = {};
    const callables = Map.groupBy(members.filter(isCallable), labelOf);
    for (const [label, declarations] of callables) {
      parts[label] = this.callable(declarations);
      if (declarations[0].questionToken !== undefined) parts[label].optional = true;
    }
    for (const member of members) {
      if (isCallable(member) || isPrivate(member)) continue;
      if (ts.isIndexSignatureDeclaration(member)) parts['{}'] = this.typed(member.type);
      else if (member.type !== undefined) {
        parts[labelOf(member)] = this.typed(member.type);
        if (member.questionToken !== undefined) parts[labelOf(member)].optional = true;
      }
    }
    return shape('object', parts);
  }

  /** Overloads after the first are parts of their own. */
  callable([first, ...others]) {
    const parts = {};
    for (const [index, parameter] of first.parameters.entries()) {
      const taken = this.typed(parameter.type);
      if (parameter.questionToken !== undefined || parameter.dotDotDotToken !== undefined) taken.optional = true;
      if (ts.isIdentifier(parameter.name)) taken.called = parameter.name.text;
      parts[`(${index + 1})`] = taken;
    }
    if (first.type !== undefined) parts['()'] = this.typed(first.type);
    for (const [index, other] of others.entries()) parts[` overload ${index + 2}`] = this.callable([other]);
    return shape('function', parts);
  }

  typed(node) {
    if (ts.isParenthesizedTypeNode(node)) return this.typed(node.type);
    if (ts.isUnionTypeNode(node)) return oneOf(node.types.map((type) => this.typed(type)));
    if (ts.isTypeLiteralNode(node)) return this.members(node.members);
    if (ts.isFunctionTypeNode(node)) return this.callable([node]);
    if (ts.isArrayTypeNode(node)) return shape('array', { '[]': this.typed(node.elementType) });
    if (ts.isTypeOperatorNode(node) && node.operator === SyntaxKind.ReadonlyKeyword) {
      const inner = this.typed(node.type);
      return { ...inner, type: inner.type.map((type) => (type === 'array' ? 'readonly array' : type)) };
    }
    if (ts.isTypeReferenceNode(node)) return this.reference(node);
    return this.worked(node);
  }

  reference(node) {
    const inferred = inferredFrom(node);
    if (inferred !== null) {
      const { valueDeclaration } = original(this.checker, this.checker.getSymbolAtLocation(inferred));
      return this.schemaOf(valueDeclaration.getSourceFile().fileName, inferred.getText());
    }
    const name = node.typeName.getText();
    const given = node.typeArguments ?? [];
    // Whether a field may be written to makes no difference to those who read it.
    if (name === 'Readonly') return this.typed(given[0]);
    const symbol = original(this.checker, this.checker.getSymbolAtLocation(node.typeName));
    const parts = Object.fromEntries(given.map((type, index) => [`<${index + 1}>`, this.typed(type)]));
    const known = this.exported.get(symbol);
    if (known !== undefined) return shape(known, parts);
    const declaration = this.own(symbol);
    const isOpen = declaration !== null && !ts.isTypeParameterDeclaration(declaration) && !this.underway.has(symbol);
    if (!isOpen) return shape(name, parts);
    this.underway.add(symbol);
    const found = this.named(declaration);
    this.underway.delete(symbol);
    return found;
  }

  /** Has the compiler resolve a computed type. Literals are listed one by one. */
  worked(node) {
    const type = this.checker.getTypeFromTypeNode(node);
    const all = type.isUnion() ? type.types : [type];
    if (all.every((each) => each.isStringLiteral() || each.isNumberLiteral()))
      return oneOf(all.map((each) => literal(each.value)));
    return shape(this.checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation));
  }
}

const isCallable = (member) =>
  !isPrivate(member) &&
  (ts.isMethodSignature(member) || ts.isMethodDeclaration(member) || ts.isConstructorDeclaration(member));

const isPrivate = (member) =>
  (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Private) !== 0 ||
  (member.name !== undefined && ts.isPrivateIdentifier(member.name));

function labelOf(member) {
  if (ts.isConstructorDeclaration(member)) return ' new';
  const isStatic = (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Static) !== 0;
  return `${isStatic ? ' static' : ''}.${member.name.getText()}`;
}

/** The name of the schema in `z.infer<typeof schema>`, else null. */
function inferredFrom({ typeName, typeArguments }) {
  if (!['z.infer', 'z.output', 'z.input'].includes(typeName.getText())) return null;
  const [query] = typeArguments;
  return ts.isTypeQueryNode(query) ? query.exprName : null;
}
