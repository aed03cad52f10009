/**
 * How a part of the public surface is written down: a shape has types, facts such as limits, and parts by label.
 *
 *   .name  field    (1 name)  (name)  what a call takes    ()  what it gives    []  items    {}  values    <1>  type argument
 *   {kind=ok}  one of several objects    ' new', ' static'  of a class
 *
 * In a file each shape is one line, its key the labels on the way to it; `?` ends the label of what may be absent. A type
 * that begins with `#` stands for another entry: `#schemas.beatSchema`.
 */

export const without = (object, ...names) =>
  Object.fromEntries(Object.entries(object).filter(([name]) => !names.includes(name)));

/** In the order of code units, the same on every machine. */
export const byText = (a, b) => (a < b ? -1 : a > b ? 1 : 0);

export const shape = (type, parts = {}, facts = {}) => ({ type: [type].flat(), parts, ...facts });
export const literal = (value) => shape(typeof value === 'string' ? `'${value}'` : String(value));

/** The union of shapes. Objects are distinguished by a discriminator field. */
export function oneOf(all) {
  const objects = all.filter(({ parts }) => Object.keys(parts).some((label) => label.startsWith('.')));
  const merged = { type: [], parts: {} };
  const names = objects.length > 1 ? namesOf(objects) : [];
  for (const [index, { type, parts, ...facts }] of all.entries()) {
    merged.type.push(...type);
    const isAlone = objects.length > 1 && objects.includes(all[index]);
    const isTaken =
      Object.keys(parts).some((label) => label in merged.parts) || Object.keys(facts).some((fact) => fact in merged);
    if (isAlone) merged.parts[names[objects.indexOf(all[index])]] = { ...all[index], type: ['object'] };
    else if (isTaken) merged.parts[` or ${index + 1}`] = all[index];
    else Object.assign(merged, facts, { parts: { ...merged.parts, ...parts } });
  }
  merged.type = [...new Set(merged.type)].sort(byText);
  return merged;
}

/** Labels such as `{kind=ok}`. Several literals give their common prefix, so that adding one keeps the label. */
function namesOf(objects) {
  const fields = Object.keys(objects[0].parts).filter((label) => label.startsWith('.'));
  for (const field of fields) {
    const literals = objects.map(({ parts }) => beginningOf(parts[field]?.type ?? []));
    if (!literals.includes('') && new Set(literals).size === literals.length)
      return literals.map((literal) => `{${field.slice(1)}=${literal}}`);
  }
  return objects.map((_, index) => ` or ${index + 1}`);
}

function beginningOf(types) {
  if (types.length === 0 || !types.every((type) => type.startsWith("'"))) return '';
  const [first, ...others] = types.map((type) => type.slice(1, -1));
  let length = first.length;
  while (!others.every((literal) => literal.startsWith(first.slice(0, length)))) length -= 1;
  return first.slice(0, length);
}

/** Lines of a file: an object of key -> types, or types with facts. */
export function toLines(roots) {
  const lines = {};
  const write = (key, found) => {
    const { type, parts, optional } = found;
    const facts = without(found, 'type', 'parts', 'optional', 'called');
    const types = type.length === 1 ? type[0] : type;
    const own = optional ? `${key}?` : key;
    lines[own] = Object.keys(facts).length === 0 ? types : { type: types, ...facts };
    for (const [label, part] of Object.entries(parts))
      write(own + (part.called === undefined ? label : label.replace(')', ` ${part.called})`)), part);
  };
  for (const [name, root] of Object.entries(roots)) write(name, root);
  return Object.fromEntries(Object.entries(lines).sort(([a], [b]) => byText(a, b)));
}

/** The inverse of `toLines`: name -> shape. */
export function fromLines(lines) {
  const roots = {};
  const known = new Map();
  for (const [key, line] of Object.entries(lines)) {
    const { type, ...facts } = typeof line === 'string' || Array.isArray(line) ? { type: line } : line;
    const label = key.endsWith('?') ? key.slice(0, -1) : key;
    known.set(key, { ...shape(type, {}, facts), ...(label === key ? {} : { optional: true }) });
  }
  for (const [key, found] of known) {
    let length = key.length - 1;
    while (length > 0 && !(known.has(key.slice(0, length)) && /[ .([{<]/.test(key[length]))) length -= 1;
    // Parameter names are ignored.
    const label = key
      .slice(length)
      .replace(/\?$/, '')
      .replace(/^\((\d+) \w+\)$/, '($1)');
    (length === 0 ? roots : known.get(key.slice(0, length)).parts)[label] = found;
  }
  return roots;
}
