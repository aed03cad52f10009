/** Names a GraphQL operation by its root fields. The schema bounds those names, while a client chooses all others. */
import { type Operation, OPERATIONS_MAX } from '../../requests/operations.js';

interface Named {
  readonly value: string;
}
/** Describes the nodes of a parsed document, as far as they are read here. */
interface Node {
  readonly kind: string;
  readonly name?: Named;
  readonly alias?: Named;
  readonly operation?: string;
  readonly typeCondition?: { readonly name: Named };
  readonly selectionSet?: { readonly selections: readonly Node[] };
}
export interface Document {
  readonly definitions: readonly Node[];
}
interface RootType {
  getFields(): Record<string, object | undefined>;
}
export interface Schema {
  getQueryType(): RootType | null | undefined;
  getMutationType(): RootType | null | undefined;
  getType(name: string): unknown;
}
export interface Execution {
  readonly schema: Schema;
  readonly document: Document;
  readonly operationName?: string | null | undefined;
}

/** Returns the root type of queries or mutations with its usual name. Subscriptions are not counted. */
export function findRootType(schema: Schema, operation: string | undefined): readonly [string, RootType] | undefined {
  const type = operation === 'query' ? schema.getQueryType() : operation === 'mutation' && schema.getMutationType();
  return type ? [operation === 'query' ? 'Query' : 'Mutation', type] : undefined;
}

/** A federated gateway asks for all types through the one field `_entities`, so the type is a part of its name. */
export function nameField(root: string, { name, selectionSet }: Node, schema: Schema): string {
  const field = `${root}.${name?.value}`;
  if (name?.value !== '_entities') return field;
  const type = selectionSet?.selections.find(({ typeCondition }) => typeCondition)?.typeCondition?.name.value;
  return type !== undefined && schema.getType(type) ? `${field}(${type})` : field;
}

/** Lists each root field of the execution once, however many aliases it has. Introspection is left out. */
export function listRootFields({ schema, document: { definitions }, operationName }: Execution): Operation[] {
  const chosen = definitions.find(
    ({ kind, name }) => kind === 'OperationDefinition' && (!operationName || name?.value === operationName),
  );
  const [root, type] = findRootType(schema, chosen?.operation) ?? [];
  if (chosen === undefined || root === undefined) return [];
  const fields = type?.getFields() ?? {};
  const byName = new Map<string, Operation>();
  let fragments: Map<string | undefined, Node> | undefined;
  // A set visits each fragment once, even in an invalid document whose fragments form a cycle.
  const parents = new Set([chosen]);
  for (const { selectionSet } of parents)
    for (const node of selectionSet?.selections ?? []) {
      const { kind, name = { value: '' }, alias = name } = node;
      if (kind === 'InlineFragment') parents.add(node);
      else if (kind === 'FragmentSpread')
        parents.add((fragments ??= mapFragments(definitions)).get(name.value) ?? node);
      else if (Object.hasOwn(fields, name.value)) addField(byName, nameField(root, node, schema), alias.value);
    }
  return [...byName.values()];
}

function addField(byName: Map<string, Operation>, name: string, key: string): void {
  const known = byName.get(name);
  if (known !== undefined) known.keys?.push(key);
  else if (byName.size < OPERATIONS_MAX) byName.set(name, { name, isOpen: true, keys: [key] });
}

const mapFragments = (definitions: readonly Node[]): Map<string | undefined, Node> =>
  new Map(definitions.filter(({ kind }) => kind === 'FragmentDefinition').map((node) => [node.name?.value, node]));
