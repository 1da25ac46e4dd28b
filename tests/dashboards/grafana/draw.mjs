// Reads models from standard input, one JSON a line: {file, width, theme, ...} (tests/dashboards/pictures). Writes a PNG
// for each, and prints what a reader could not see in it.
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import readline from 'node:readline';
import { fileURLToPath } from 'node:url';
import esbuild from 'esbuild';
import puppeteer from 'puppeteer-core';

const here = path.dirname(fileURLToPath(import.meta.url));
const modules = path.join(here, 'node_modules');

// No panel has a map or a code editor, but Grafana's components would load them.
const withoutEditors = {
  name: 'without-editors',
  setup(build) {
    build.onResolve({ filter: /^(ol|monaco-editor|@monaco-editor\/react)($|\/)/ }, (found) => ({ path: found.path, namespace: 'none' }));
    build.onLoad({ filter: /.*/, namespace: 'none' }, () => ({ contents: 'module.exports = {}' }));
  },
};

async function bundle() {
  const out = path.join(modules, '.cache/page.js'), source = path.join(here, 'page.jsx');
  await esbuild.build({
    entryPoints: [source], outfile: out, bundle: true, jsx: 'automatic', logLevel: 'error', plugins: [withoutEditors],
    absWorkingDir: here, alias: { '@grafana/data': '@grafana/data', 'source-data': '@grafana/data', rxjs: 'rxjs' },
    define: { 'process.env.NODE_ENV': '"production"', global: 'window' }, loader: { '.css': 'empty', '.svg': 'dataurl' },
  });
  return out;
}

const HTML = `<!doctype html><meta charset=utf-8><link rel=stylesheet href=/uplot.css><link rel=stylesheet href=/table.css>
<style>body{margin:0}</style><div id=root></div>
<script>window.grafanaBootData={settings:{featureToggles:{},buildInfo:{}},user:{}};window.__grafana_public_path__='/public/'</script>
<script src=/model.js></script><script src=/page.js></script>`;

// Where a file is that the page or Grafana's components ask for.
function fileOf(url, page) {
  const font = /Inter-(\w+)\.woff2$/.exec(url)?.[1];
  if (font) return path.join(modules, `@fontsource/inter/files/inter-latin-${/Medium/.test(font) ? 500 : 400}-normal.woff2`);
  const icon = /\/(img\/[\w/-]+\.svg)$/.exec(url)?.[1];
  if (icon) return path.join(modules, '@grafana/ui/dist/public', icon);
  return { '/page.js': page, '/uplot.css': path.join(modules, 'uplot/dist/uPlot.min.css'),
    '/table.css': path.join(modules, '@grafana/react-data-grid/lib/styles.css') }[url];
}
const TYPES = { '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml', '.woff2': 'font/woff2' };

const page = await bundle();
let model;
const server = http.createServer((request, response) => {
  const url = request.url.split('?')[0], file = fileOf(url, page);
  const send = (type, body) => { response.setHeader('content-type', type); response.end(body); };
  if (url === '/') send('text/html', HTML);
  else if (url === '/model.js') send('text/javascript', `window.model=${model}`);
  else if (file && fs.existsSync(file)) send(TYPES[path.extname(file)], fs.readFileSync(file));
  else { response.statusCode = 404; response.end(); }
});
await new Promise((done) => { server.listen(0, '127.0.0.1', done); });
const browser = await puppeteer.launch({
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', headless: true, protocolTimeout: 600000,
  args: [...(process.getuid() === 0 ? ['--no-sandbox'] : []), '--disable-gpu', '--disable-background-networking', '--disable-component-update', '--no-first-run',
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
});
let faults = 0;
try {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    model = line;
    const { file, width, height } = JSON.parse(line), tab = await browser.newPage(), problems = [];
    tab.on('pageerror', (error) => problems.push(error.message));
    tab.setDefaultTimeout(300000);
    await tab.setViewport({ width, height: Math.ceil(height) + 60 });
    await tab.goto(`http://127.0.0.1:${server.address().port}/`);
    await tab.evaluate('window.ready');
    await tab.waitForNetworkIdle({ idleTime: 500 });
    await tab.screenshot({ path: file });
    problems.push(...await tab.evaluate('window.finish ? window.finish() : []'));
    console.log(file);
    for (const problem of problems) console.log(`  ${problem}`);
    faults += problems.length;
    await tab.close();
  }
} finally {
  await browser.close();
  server.close();
}
process.exit(faults ? 1 : 0);
