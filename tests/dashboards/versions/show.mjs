// Runs a panel or an annotation through one version of Grafana's own code: the Prometheus data source, the transformations,
// the overrides and the formats. main.mjs decides which version the imports mean.
import * as data from '@grafana/data';
import { PrometheusDatasource } from '@grafana/prometheus';
import { firstValueFrom } from 'rxjs';
import { prepare, replaceVariables } from './prepare.mjs';
import { connect } from './server.mjs';
import { barsOf } from './timeline.mjs';

const theme = data.createTheme();
const timeZone = 'utc';

// The data source escapes chosen values. A variable's own value for All is inserted as it is.
function sourceFor({ variables, chosen }, range) {
  function replace(text, _, format) {
    return text?.replace(/\$(\w+)/g, (whole, name) => {
      if (name === '__from') return range.from.valueOf();
      const variable = variables.find((one) => one.name === name);
      if (!variable) return whole;
      if (variable.type === 'constant') return format(variable.query, variable);
      return chosen[name] ? format(chosen[name], variable) : variable.allValue;
    });
  }
  return new PrometheusDatasource({ access: 'proxy', jsonData: {} }, { replace, getAdhocFilters: () => [] }, {});
}

async function query(source, targets, range, maxDataPoints) {
  const response = await firstValueFrom(source.query({ app: 'dashboard', targets, range, maxDataPoints, scopedVars: {}, timezone: timeZone }));
  return response.data;
}

const COLORS = new Map(Object.entries({
  red: 'red', orange: 'orange', yellow: 'yellow', blue: 'blue', purple: 'purple', 'semi-dark-green': 'green', '#808080': 'grey',
}).map(([name, word]) => [theme.visualization.getColorByName(name), word]));

function colored(text, color) {
  return COLORS.has(color) ? `${text}<${COLORS.get(color)}>` : text;
}

const plain = (text) => text.trim().replace(/ +/g, ' ');
const textOf = (display) => plain(data.formattedValueToString(display));

function tiles(frames, { fieldConfig, options }) {
  const values = data.getFieldDisplayValues({ data: frames, fieldConfig, reduceOptions: options.reduceOptions, replaceVariables, theme, timeZone });
  if (!frames.some((frame) => frame.length)) return { nothing: values[0].display.text };
  return { rows: values.map(({ display }) => [display.title, colored(textOf(display), display.color)]) };
}

function table(frames, { fieldConfig, options }) {
  if (frames.length > 1) throw new Error(`it has ${frames.length} tables, and shows only the first`);
  const [frame] = frames;
  if (!frame?.length || !frame.fields.length) return { nothing: fieldConfig.defaults.noValue };
  const columns = frame.fields.map((field) => data.getFieldDisplayName(field, frame, frames));
  const sorted = options.sortBy.reduceRight((rows, { displayName, desc }) => (
    data.sortDataFrame(rows, columns.indexOf(displayName), desc)), frame);
  const cell = (field, row) => {
    const display = field.display(field.values[row]);
    return field.config.custom.cellOptions.type.startsWith('color-') ? colored(textOf(display), display.color) : textOf(display);
  };
  return { columns, rows: Array.from({ length: frame.length }, (_, row) => sorted.fields.map((field) => cell(field, row))) };
}

// Returns a row for each series, with its name and the result of `describe`.
function series(frames, panel, describe) {
  const drawn = frames.filter((frame) => frame.length);
  if (!drawn.length) return { nothing: panel.fieldConfig.defaults.noValue };
  return { rows: drawn.map((frame) => [plain(data.getFieldDisplayName(frame.fields[1], frame, frames)), describe(frame)]) };
}

// A graph is described by the last value of each line.
const graph = (frames, panel) => series(frames, panel, ({ fields: [, { values, display, config }] }) => (
  `${textOf(display(values.at(-1)))}${config.custom.lineStyle?.fill === 'dash' ? ' dashed' : ''}`));

// A state timeline shows its own text only if there is no frame at all.
const timeline = (frames, panel, range) => (frames.length && !frames.some((frame) => frame.length)
  ? { nothing: 'Data does not have a time field' } : series(frames, panel, (frame) => (
  barsOf(frame, panel.options, range, theme).flatMap(({ start, end, text, color }, index, bars) => {
    const gap = (bars[index + 1]?.start ?? range.to.valueOf()) - end;
    return [`${colored(text, color)} ${(end - start) / 1000}s`, ...(gap ? [`gap ${gap / 1000}s`] : [])];
  }).join(', '))));

const PANELS = { stat: tiles, bargauge: tiles, table, timeseries: graph, 'state-timeline': timeline };

async function showPanel(source, { panel, pixels, withFrames }, range) {
  const response = await query(source, panel.targets, range, panel.maxDataPoints ?? pixels);
  const frames = withFrames && structuredClone(response.map(data.toDataFrameDTO));
  return { frames, ...PANELS[panel.type](await prepare(panel, response, theme, timeZone), panel, range) };
}

async function eventsOf(source, annotation, range, pixels) {
  if (source.annotationQuery) return source.annotationQuery({ annotation, range });
  const prepared = source.annotations.prepareAnnotation(annotation);
  return firstValueFrom(source.annotations.processEvents(prepared, await query(source, [prepared.target], range, pixels)));
}

async function showAnnotation(source, { annotation, pixels }, range) {
  const events = await eventsOf(source, annotation, range, pixels);
  events.sort((first, second) => first.time - second.time);
  return {
    times: events.map(({ time }) => time),
    rows: events.map(({ time, title, text }) => [data.dateTimeFormat(time, { timeZone, format: 'HH:mm:ss' }), title, text]),
  };
}

export async function show(request, prometheus) {
  connect(prometheus);
  // A panel's own relative time replaces the dashboard's range, unless that is absolute.
  const own = !request.isAbsolute && request.panel?.timeFrom;
  const ends = own ? [request.now - data.rangeUtil.intervalToSeconds(own), request.now] : [request.from, request.to];
  const [from, to] = ends.map((seconds) => data.dateTime(seconds * 1000));
  const range = { from, to, raw: { from, to } };
  return (request.panel ? showPanel : showAnnotation)(sourceFor(request, range), request, range);
}
