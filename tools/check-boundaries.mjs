/**
 * Checks imports between projects and folders, single homes, the readability of functions, parsers of sentences, and
 * the stages of the diagnosis.
 * Also fails if the graph lacks a declared dependency, which means that the analysis is broken.
 * Run by `npm run boundaries` and by `npm run test:all`.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { diagnosisFaultsIn, textExportsOf } from './boundaries/diagnosis.mjs';
import { layerOf, LAYERS, PACKAGES, TEST_SUPPORT, whyForbidden } from './boundaries/layers.mjs';
import { FolderImports } from './boundaries/folders.mjs';
import { straysIn, straysInTest } from './boundaries/homes.mjs';
import { importsOf } from './boundaries/imports.mjs';
import { findUnreadable } from './boundaries/readability.mjs';
import { sentenceReadsIn } from './boundaries/sentences.mjs';

const root = resolve(dirname(fileURLToPath(import.meta.url)), '..');
/** Public modules beside an index, for code that most users of the package must not load. */
const FURTHER_ENTRIES = new Set([
  '@muster/config/values',
  '@muster/gossip-node/protocol',
  '@muster/service-host/memory',
  '@muster/service-host/tokens',
  '@muster/upgrade/answers',
]);
/** The only folder whose production code may import the Kafka client. */
const KAFKA_DOOR = join('libs', 'adapters', 'messaging', 'src', 'kafka');
/** This file sends heartbeats with the user's own copy of the Kafka client, through its public API. */
const AGENT_DOOR = join('libs', 'sdk', 'agent', 'src', 'heartbeats', 'kafka-producer.ts');

const folders = new FolderImports();
const problems = [];
const problem = (text) => problems.push(text);

function projectGraph() {
  mkdirSync(join(root, '.nx'), { recursive: true });
  const file = join(root, '.nx', 'graph.json');
  rmSync(file, { force: true });
  const program = join(root, 'node_modules', 'nx', 'dist', 'bin', 'nx.js');
  const env = { ...process.env, NX_DAEMON: 'false' };
  const nx = spawnSync(process.execPath, [program, 'graph', `--file=${file}`], { cwd: root, encoding: 'utf8', env });
  const output = `${nx.stdout}${nx.stderr}`;
  if (nx.status !== 0 || /partial graph|threw an error/i.test(output) || !existsSync(file))
    throw new Error(`nx graph failed:\n${output}`);
  return JSON.parse(readFileSync(file, 'utf8')).graph;
}

function sourceFiles(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    // An application of the corpus has dependencies of its own, and is installed outside the workspace.
    if (entry.isDirectory() && existsSync(join(path, 'package.json'))) return [];
    if (entry.isDirectory()) return ['dist', 'node_modules', 'testdata'].includes(entry.name) ? [] : sourceFiles(path);
    return /\.(ts|tsx|mts)$/.test(entry.name) ? [path] : [];
  });
}

const parsed = (path) =>
  ts.createSourceFile(
    path,
    readFileSync(path, 'utf8'),
    ts.ScriptTarget.Latest,
    true,
    path.endsWith('x') ? ts.ScriptKind.TSX : ts.ScriptKind.TS,
  );

const isTestCode = (path) => /\.spec\.tsx?$|[\\/](test|testing)[\\/]/.test(path);
/** Older Nodes do not know all the built-ins that this code uses (`node:sqlite`); the scheme says what they are. */
const isNodeModule = (specifier) => specifier.startsWith('node:') || isBuiltin(specifier);
const packageName = (specifier) => /^(@[^/]*\/)?[^/]*/.exec(specifier)[0];

function checkImports(project, where, source, projects) {
  const isTest = isTestCode(where);
  const isProduct = !isTest && project.layer !== TEST_SUPPORT;
  for (const stray of (isProduct ? straysIn : straysInTest)(where, source.text)) problem(`${where}: ${stray}`);
  for (const { specifier, typeOnly } of importsOf(source)) {
    if (specifier.startsWith('.')) {
      if (isProduct) folders.add(where, specifier);
      continue;
    }
    if (isNodeModule(specifier)) {
      if (project.layer === 'cores' && !isTest) problem(`${where}: a core must not import '${specifier}'`);
      continue;
    }
    const name = packageName(specifier);
    const target = projects.get(name);
    if (target !== undefined) {
      if (specifier !== name && !FURTHER_ENTRIES.has(specifier))
        problem(`${where}: import '${name}', not '${specifier}': only what its index exports is public`);
      const why = whyForbidden(project, target, { isTest, typeOnly });
      if (why !== null) problem(`${where}: must not import '${name}': ${why}`);
    }
    const isDeclared = project.declared.has(name) || (isTest && rootDev.has(name));
    if (!isDeclared) problem(`${where}: imports '${name}' without declaring it in ${project.root}/package.json`);
    if (target === undefined && PACKAGES[project.layer]?.includes(name) === false && !isTest)
      problem(`${where}: a project in ${project.layer} must not import '${name}'`);
    if (name === 'kafkajs' && !where.startsWith(KAFKA_DOOR) && where !== AGENT_DOOR && isProduct)
      problem(`${where}: the Kafka client is named under ${KAFKA_DOOR} only`);
  }
}

const graph = projectGraph();
const rootPackage = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const rootDev = new Set(Object.keys({ ...rootPackage.devDependencies }));
const projects = Object.entries(graph.nodes)
  .filter(([, node]) => node.data.root !== '.')
  .map(([name, node]) => {
    const manifest = JSON.parse(readFileSync(join(root, node.data.root, 'package.json'), 'utf8'));
    const layer = layerOf(node.data.root);
    if (![...LAYERS, TEST_SUPPORT].includes(layer)) problem(`${node.data.root}: ${layer} is no layer`);
    return {
      name,
      root: node.data.root,
      shortName: name.replace('@muster/', ''),
      layer,
      manifest,
      declared: new Set(Object.keys({ ...manifest.dependencies, ...manifest.devDependencies })),
    };
  });
if (projects.length < 10) problem(`the graph holds ${projects.length} projects only: analysis is broken`);

const reportTexts = textExportsOf(parsed(join(root, 'libs', 'cores', 'reports', 'src', 'index.ts')));
if (reportTexts.length === 0) problem('@muster/reports exports no last words: analysis is broken');

const byName = new Map(projects.map((project) => [project.name, project]));
const versions = new Map();
for (const project of projects) {
  const seen = new Set((graph.dependencies[project.name] ?? []).map((edge) => edge.target));
  for (const [name, version] of Object.entries({
    ...project.manifest.dependencies,
    ...project.manifest.devDependencies,
  })) {
    if (byName.has(name)) {
      if (!seen.has(name)) problem(`the graph lacks the declared edge ${project.name} -> ${name}: analysis is broken`);
      continue;
    }
    if (/[\^~*x><]/.test(version))
      problem(`${project.root}/package.json: pin '${name}' to one version, not '${version}'`);
    const known = versions.get(name);
    if (known !== undefined && known.version !== version)
      problem(`'${name}' is ${version} in ${project.root} but ${known.version} in ${known.root}: use one version`);
    versions.set(name, { version, root: project.root });
  }
  for (const path of sourceFiles(join(root, project.root))) {
    const source = parsed(path);
    const where = path.slice(root.length + 1);
    checkImports(project, where, source, byName);
    for (const { line, text } of findUnreadable(where, source, isTestCode(where))) problem(`${where}:${line}: ${text}`);
    if (isTestCode(where)) continue;
    for (const { line, text } of sentenceReadsIn(where, source)) problem(`${where}:${line}: ${text}`);
    if (project.layer !== 'cores') continue;
    for (const { line, text } of diagnosisFaultsIn(where, source, reportTexts)) problem(`${where}:${line}: ${text}`);
  }
}

folders.problems().forEach(problem);
if (problems.length > 0) {
  console.error(problems.join('\n'));
  console.error(`\nboundaries: ${problems.length} broken`);
  process.exit(1);
}
console.log(`boundaries hold: ${projects.length} projects, ${versions.size} packages, each at one version`);
