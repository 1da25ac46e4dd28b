// Compares dashboards (files) with Grafana's own types, those of each panel's options included. Prints each difference.
import fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import Ajv from 'ajv';
import { createGenerator } from 'ts-json-schema-generator';

const here = path.dirname(fileURLToPath(import.meta.url));
const raw = path.join(here, 'node_modules/@grafana/schema/dist/types/raw');
const cache = path.join(here, 'node_modules/.cache');
// Fields of the Prometheus data source, which those types do not know.
const MORE = { AnnotationQuery: ['expr', 'step', 'target', 'titleFormat', 'textFormat', 'tagKeys', 'useValueForTime'], VariableModel: ['current', 'definition'] };
const PANELS = { stat: 'stat', bargauge: 'bargauge', table: 'table', timeseries: 'timeseries', 'state-timeline': 'statetimeline' };

// One schema of all. Every panel type calls its types Options and FieldConfig, so they get its name.
function schema() {
  fs.mkdirSync(cache, { recursive: true });
  const imports = [`import type { Dashboard } from '${raw}/dashboard/x/types.gen';`], fields = ['dashboard: Dashboard;'];
  for (const folder of Object.values(PANELS)) {
    const text = fs.readFileSync(path.join(raw, `composable/${folder}/panelcfg/x/types.gen.d.ts`), 'utf8');
    const names = [...text.matchAll(/^export (?:interface|type|declare enum) (\w+)/gm)].map((found) => found[1]);
    fs.writeFileSync(path.join(cache, `${folder}.ts`), text.replace(new RegExp(`(?<![.\\w])(${names.join('|')})\\b`, 'g'), `${folder}$1`));
    for (const name of names.filter((one) => ['Options', 'FieldConfig'].includes(one))) {
      imports.push(`import type { ${folder}${name} } from './${folder}';`);
      fields.push(`${folder}${name}: ${folder}${name};`);
    }
  }
  const root = path.join(cache, 'root.ts'), config = path.join(cache, 'tsconfig.json');
  fs.writeFileSync(root, `${imports.join('\n')}\nexport interface Root { ${fields.join(' ')} }\n`);
  fs.writeFileSync(config, JSON.stringify({ compilerOptions: { types: [], module: 'esnext', moduleResolution: 'bundler', skipLibCheck: true }, files: ['root.ts'] }));
  const made = createGenerator({ path: root, tsconfig: config, type: 'Root', skipTypeCheck: true, additionalProperties: false, expose: 'all' }).createSchema('Root');
  for (const [name, more] of Object.entries(MORE)) for (const field of more) made.definitions[name].properties[field] = {};
  return made;
}

const ajv = new Ajv({ strict: false, allErrors: true, logger: false, verbose: true });
const all = schema();
ajv.addSchema(all, 'grafana');
let faults = 0;
function check(where, type, value) {
  if (!all.definitions[type]) return;
  const valid = ajv.getSchema(`grafana#/definitions/${type}`);
  valid(value);
  for (const { keyword, instancePath, message, params } of valid.errors ?? []) {
    // Grafana fills in what is not there. Of alternatives, the errors of each are told.
    if (['anyOf', 'oneOf', 'required'].includes(keyword)) continue;
    console.log(`${where}${instancePath}: ${message} ${params.additionalProperty ?? params.allowedValues ?? ''}`);
    faults++;
  }
}
for (const file of process.argv.slice(2)) {
  const board = JSON.parse(fs.readFileSync(file, 'utf8'));
  check(board.uid, 'Dashboard', { ...board, panels: [] });
  for (const panel of board.panels) {
    const where = `${board.uid}: ${panel.title}`, folder = PANELS[panel.type];
    check(where, panel.type === 'row' ? 'RowPanel' : 'Panel', panel);
    if (!folder) continue;
    check(where, `${folder}Options`, panel.options);
    check(where, `${folder}FieldConfig`, panel.fieldConfig.defaults.custom ?? {});
  }
}
const { version } = JSON.parse(fs.readFileSync(path.join(here, 'node_modules/@grafana/schema/package.json'), 'utf8'));
console.log(`${process.argv.length - 2} dashboards, compared with the types of Grafana ${version}: ${faults || 'no'} faults`);
process.exit(faults ? 1 : 0);
