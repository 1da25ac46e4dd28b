// Reads requests from standard input, one JSON a line (viewer.py), and writes what each version of Grafana shows.
// The arguments are the versions to load.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import readline from 'node:readline';
import { fileURLToPath } from 'node:url';
import esbuild from 'esbuild';

const here = path.dirname(fileURLToPath(import.meta.url));
const cache = path.join(here, 'node_modules/.cache');

// `data` is a package of package.json. `source` is the version of the Prometheus data source, which runs with `sourceData`.
// Grafana 10 did not publish its data source, so the oldest published one takes its place.
const VERSIONS = {
  10: { data: 'data-10', source: '11.2.0', sourceData: 'data-11' },
  11: { data: 'data-11', source: '11.6.0', sourceData: 'data-11' },
  12: { data: 'data-12', source: '12.4.0', sourceData: 'data-12' },
  13: { data: 'data-13', source: '13.2.3', sourceData: 'data-13' },
};
// Editors, completion, maps and usage statistics take no part in a query, and most of their packages are not installed.
const UNUSED = /^(ol|prismjs|react-use|@grafana\/ui)($|\/)|\/(components|querybuilder)\/|\/(add_label_to_query|modify_query|language_provider|query_hints|metric_find_query|tracking)\./;

// Unpacks the data source without its dependencies, which would be all of Grafana's user interface.
function unpacked(version) {
  const folder = path.join(cache, `prometheus-${version}`);
  if (!fs.existsSync(folder)) {
    fs.mkdirSync(cache, { recursive: true });
    const scratch = fs.mkdtempSync(`${folder}-`);
    const archive = execFileSync('npm', ['pack', '--silent', `@grafana/prometheus@${version}`], { cwd: scratch, encoding: 'utf8' });
    execFileSync('tar', ['xzf', archive.trim(), '--strip-components=1', 'package/dist/esm'], { cwd: scratch });
    fs.renameSync(scratch, folder);
  }
  return path.join(folder, 'dist/esm');
}

async function load(name) {
  const { data, source, sourceData } = VERSIONS[name];
  const folder = unpacked(source);
  const outfile = path.join(cache, `grafana-${name}-${process.pid}.cjs`);
  const packages = {
    name: 'packages',
    setup(build) {
      const resolve = (target, resolveDir) => build.resolve(target, { kind: 'import-statement', resolveDir });
      build.onResolve({ filter: UNUSED }, ({ importer, path: target }) => (
        target.startsWith('.') && !importer.startsWith(folder) ? undefined : { path: 'nothing', namespace: 'unused' }));
      build.onLoad({ filter: /.*/, namespace: 'unused' }, () => ({ contents: 'module.exports = { trackQuery() {} }' }));
      build.onResolve({ filter: /^@grafana\/data$/ }, ({ importer }) => resolve(importer.startsWith(folder) ? sourceData : data, here));
      build.onResolve({ filter: /^source-data$/ }, () => resolve(sourceData, here));
      build.onResolve({ filter: /^@grafana\/prometheus$/ }, () => resolve('./datasource', folder));
      build.onResolve({ filter: /^@grafana\/runtime$/ }, () => ({ path: path.join(here, 'server.mjs') }));
    },
  };
  await esbuild.build({
    entryPoints: [path.join(here, 'show.mjs')], outfile, bundle: true, platform: 'node', logLevel: 'error', plugins: [packages],
    resolveExtensions: ['.mjs', '.js', '.json'], mainFields: ['module', 'main'], define: { 'process.env.NODE_ENV': '"production"' },
  });
  const loaded = createRequire(import.meta.url)(outfile);
  fs.rmSync(outfile);
  return loaded;
}

// All versions send the same queries, so Prometheus runs each only once.
const responses = new Map();
function prometheusAt(url) {
  return (endpoint, parameters) => {
    const body = new URLSearchParams(parameters);
    const key = `${url} ${endpoint} ${body}`;
    if (!responses.has(key)) {
      const request = { method: 'POST', body, signal: AbortSignal.timeout(120_000) };
      responses.set(key, fetch(`${url}/api/v1/${endpoint}`, request).then((response) => response.json()));
    }
    return responses.get(key);
  };
}

globalThis.window = { grafanaBootData: { settings: { featureToggles: {} }, user: {} }, location: new URL('http://localhost/') };
globalThis.navigator ??= { language: 'en-US', languages: ['en-US'] };
const versions = [];
for (const name of process.argv.slice(2)) versions.push([name, await load(name)]);
for await (const line of readline.createInterface({ input: process.stdin })) {
  const shown = {};
  for (const [name, grafana] of versions) {
    const request = JSON.parse(line);
    shown[name] = await grafana.show(request, prometheusAt(request.url)).catch((error) => ({ error: error.message }));
  }
  console.log(JSON.stringify(shown));
}
