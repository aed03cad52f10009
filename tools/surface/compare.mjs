/**
 * Finds losses and additions between two public surfaces. Pure.
 *
 * Which change breaks programs depends on the side that makes the value:
 *
 *   gives  Muster makes it, programs read it: it may gain fields, and none may be absent that were there
 *   takes  programs make it, Muster reads it: it may take more than before, and ask for nothing new
 *   both   written and read by different versions at once, such as records on topics: it may gain optional fields only
 */
import { byText, oneOf, without } from './shapes.mjs';

/** Limits, with the direction that relaxes each. */
const LIMITS = {
  minimum: -1,
  exclusiveMinimum: -1,
  minLength: -1,
  minItems: -1,
  maximum: 1,
  exclusiveMaximum: 1,
  maxLength: 1,
  maxItems: 1,
};
/** Facts that are lists: removing an item breaks users, adding one does not. */
const LISTS = {
  labels: 'label',
  services: 'service',
  buckets: 'bucket',
  values: 'value',
  env: 'variable',
  exports: 'path',
  takes: 'value',
};
/** Compared where they are declared, and nowhere else. */
const ON_THEIR_OWN = /^#(schemas|topics)\./;
const OPEN_DEPTH_MAX = 8;

/** Returns `{ losses, additions }`, messages that begin with a path. Surfaces: section -> name -> shape. */
export function compare(before, now) {
  return new Comparison(before, now).result();
}

class Comparison {
  constructor(before, now) {
    this.before = before;
    this.now = now;
    this.losses = new Set();
    this.additions = new Set();
    this.reached = new Set();
  }

  result() {
    for (const [section, names] of Object.entries(this.before)) {
      for (const name of Object.keys(names))
        if (this.now[section]?.[name] === undefined) this.lose(`${section} ${name}`, 'is gone');
      // Types come last, because their use in functions determines their role.
      const later = Object.keys(names).filter((name) => isType(section, name, names[name]));
      for (const name of Object.keys(names).filter((each) => !later.includes(each)))
        this.visit(`#${section}.${name}`, this.roleOf(section, name));
      for (const name of later)
        if (!this.reached.has(`#${section}.${name}`)) this.visit(`#${section}.${name}`, 'gives');
    }
    for (const [section, names] of Object.entries(this.now))
      for (const name of Object.keys(names))
        if (this.before[section]?.[name] === undefined) this.add(`${section} ${name}`);
    return { losses: [...this.losses].sort(byText), additions: [...this.additions].sort(byText) };
  }

  roleOf(section, name) {
    if (section === 'settings') return 'takes';
    if (section === 'schemas') return this.isRequest(name) ? 'takes' : 'both';
    if (['topics', 'metrics', 'errors'].includes(section) || /^[A-Z][A-Z0-9_]+$/.test(name)) return 'both';
    return 'gives';
  }

  /** Request bodies go one way, except versioned ones (`v`), which are also stored and forwarded. */
  isRequest(name) {
    this.requests ??= new Set(
      Object.values(this.before.http ?? {}).flatMap(({ parts }) => {
        const { type = [], parts: inner = {} } = parts['(body)'] ?? {};
        return [...type, ...(inner['[]']?.type ?? [])];
      }),
    );
    return this.requests.has(`#schemas.${name}`) && !('.v' in this.before.schemas[name].parts);
  }

  /** Compares the target of a reference, once per role. */
  visit(ref, role, isNamed = false) {
    this.reached.add(ref);
    const [before, now] = [find(this.before, ref), find(this.now, ref)];
    if (before === undefined || now === undefined || this.reached.has(`${ref} ${role}`)) return;
    // Only the class itself creates instances.
    if (isNamed && before.type.includes('class') && role === 'takes') return;
    this.reached.add(`${ref} ${role}`);
    this.walk(before, now, role, ref.slice(1).replace('.', ' '));
  }

  walk(given, found, role, at) {
    const [before, now] = this.opened(given, found, role);
    if (given.optional !== found.optional) this.presence(found.optional === true, role, at);
    const types = this.types(before.type, now.type, role, at);
    this.facts(before, now, role, at);
    for (const [label, part] of Object.entries(before.parts)) {
      if (label in now.parts) this.walk(part, now.parts[label], sideOf(label, role), at + label);
      else if (types !== 'other') this.lose(at + label, 'is gone');
    }
    for (const [label, part] of Object.entries(now.parts)) {
      const isOfNewType = !Object.keys(before.parts).some((known) => known[0] === label[0]) && types !== 'same';
      if (label in before.parts || isOfNewType) continue;
      const isRequiredInput = sideOf(label, role) !== 'gives' && !part.optional;
      if (isRequiredInput) this.lose(at + label, 'is new and has to be given');
      else if (role === 'both' && before.closed) this.lose(at + label, 'is new, and readers of before refuse it');
      else this.add(at + label);
    }
  }

  /** Expands the references that the two shapes do not share. */
  opened(before, now, role) {
    let pair = [before, now];
    for (let depth = 0; depth < OPEN_DEPTH_MAX; depth++) {
      const [here, there] = pair.map(({ type }) => type.filter((name) => name.startsWith('#')));
      const isShared = (name) => here.includes(name) && there.includes(name);
      if ([...here, ...there].every(isShared)) break;
      pair = [open(pair[0], this.before, isShared), open(pair[1], this.now, isShared)];
    }
    for (const name of pair[0].type) if (name.startsWith('#') && !ON_THEIR_OWN.test(name)) this.visit(name, role, true);
    return pair;
  }

  presence(isOptional, role, at) {
    if (isOptional && role !== 'takes') this.lose(at, 'may be absent now');
    else if (isOptional) this.add(at, 'may be left out now');
    else if (role !== 'gives') this.lose(at, 'has to be given now');
  }

  /** Returns `same`, `wider` if types were only added, else `other`. */
  types(before, now, role, at) {
    const gone = before.filter((type) => !covers(now, type));
    const come = now.filter((type) => !covers(before, type));
    const formatUnion = (types) => types.join(' | ');
    if (gone.length === 0 && come.length === 0) return 'same';
    if (!isBreak(before, gone, come, role)) {
      if (come.length > 0) this.add(at, `may be ${formatUnion(come)} as well`);
    } else if (before.every((type) => now.includes(type)))
      this.lose(at, `may be ${formatUnion(come)} now, which readers of before do not know`);
    else if (now.every((type) => before.includes(type))) this.lose(at, `is ${formatUnion(gone)} no longer`);
    else this.lose(at, `was ${formatUnion(before)}, is ${formatUnion(now)}`);
    return gone.length === 0 ? 'wider' : 'other';
  }

  facts(before, now, role, at) {
    for (const fact of Object.keys(without({ ...before, ...now }, 'type', 'parts', 'optional'))) {
      const [was, is] = [before[fact], now[fact]];
      if (JSON.stringify(was) === JSON.stringify(is)) continue;
      if (fact in LIMITS) this.limit(fact, [was, is], role, at);
      else if (fact in LISTS && was && is) this.list(LISTS[fact], [was, is], at);
      else if (fact === 'defaults') this.defaults(was, is, at);
      else if (role === 'takes' && is === undefined && fact !== 'default') this.add(at, changeOf(fact, was, is));
      else if (role !== 'gives' || fact === 'extends') this.lose(at, changeOf(fact, was, is));
    }
  }

  limit(fact, [was, is], role, at) {
    const widest = LIMITS[fact] * Infinity;
    const isWider = ((is ?? widest) - (was ?? widest)) * LIMITS[fact] > 0;
    if (role === 'both' || (role === 'takes' && !isWider)) this.lose(at, changeOf(fact, was, is));
    else if (role === 'takes') this.add(at, changeOf(fact, was, is));
  }

  list(what, [was, is], at) {
    for (const item of was) if (!is.includes(item)) this.lose(at, `${what} ${item} is gone`);
    for (const item of is) if (!was.includes(item)) this.add(at, `${what} ${item}`);
  }

  defaults(was, is, at) {
    for (const [service, value] of Object.entries(was)) {
      if (!(service in is)) this.lose(at, `${service} does not read it any more`);
      else if (JSON.stringify(value) !== JSON.stringify(is[service]))
        this.lose(at, changeOf(`default of ${service}`, value, is[service]));
    }
    for (const service of Object.keys(is)) if (!(service in was)) this.add(at, `${service} reads it as well`);
  }

  lose(at, what) {
    this.losses.add(`${at}: ${what}`);
  }

  add(at, what) {
    this.additions.add(what === undefined ? at : `${at}: ${what}`);
  }
}

function changeOf(fact, was, is) {
  const [before, now] = [was, is].map((value) =>
    value === undefined || value === null ? 'none' : JSON.stringify(value),
  );
  return `${fact} was ${before}, is ${now}`;
}

function isBreak(before, gone, come, role) {
  if (role === 'both') return true;
  if (role === 'takes') return gone.length > 0;
  // A new literal in a union of literals is harmless: old readers ignore it.
  const isHarmless = (type) => isLiteral(type) && before.some(isLiteral);
  return gone.some(isLiteral) || !come.every(isHarmless);
}

function find(surface, ref) {
  const [, section, name] = /^#(\w+)\.(.*)$/s.exec(ref);
  return surface[section]?.[name];
}

function open(shape, surface, isShared) {
  const { type, parts, ...facts } = shape;
  const toOpen = type.filter((name) => name.startsWith('#') && !isShared(name));
  const opened = toOpen.map((name) => find(surface, name) ?? { type: [name.slice(1)], parts: {} });
  const rest = type.filter((name) => !toOpen.includes(name));
  return { ...oneOf([...(rest.length > 0 ? [{ type: rest, parts }] : []), ...opened]), ...facts };
}

/** The role of a part. It is reversed for parameters. */
function sideOf(label, role) {
  if (!/^\(.+\)$/.test(label) || role === 'both') return role;
  return role === 'gives' ? 'takes' : 'gives';
}

/** Decided by name: types are PascalCase, constants are all capitals. */
const isType = (section, name, { parts }) =>
  ['agent', 'contracts'].includes(section) &&
  /^[A-Z].*[a-z]/.test(name) &&
  !Object.keys(parts).some((label) => label.startsWith(' new') || label.startsWith(' static'));

/** Whether the type is a string or number literal. */
const isLiteral = (type) => /^'|^-?\d/.test(type);

/** Whether `type` is assignable to one of `types`. */
function covers(types, type) {
  if (types.includes(type) || ['unknown', 'any', 'void'].some((wide) => types.includes(wide))) return true;
  if (type.startsWith("'")) return types.includes('string');
  if (/^-?\d/.test(type)) return types.includes('integer') || types.includes('number');
  if (type === 'true' || type === 'false') return types.includes('boolean');
  if (type === 'array') return types.includes('readonly array');
  return type === 'integer' && types.includes('number');
}
