// A dashboard as Grafana's own components draw it, from window.model (tests/dashboards/pictures). Runs in Chromium.
// npm has neither the state timeline nor the layout. Those are painted here, the timeline by the rules of versions/timeline.mjs.
import { Component, useLayoutEffect } from 'react';
import { flushSync } from 'react-dom';
import { createRoot } from 'react-dom/client';
import {
  cacheFieldDisplayNames, createTheme, dateTime, dateTimeFormat, getDisplayValueAlignmentFactors, getFieldDisplayName,
  getFieldDisplayValues, ThemeContext, toDataFrame,
} from '@grafana/data';
import { initPluginTranslations } from '@grafana/i18n';
import {
  BarGauge, BigValue, GlobalStyles, PanelChrome, TimeSeries, UPlotChart, UPlotConfigBuilder, VizLayout, VizLegend,
  VizRepeater,
} from '@grafana/ui';
import { TableNG } from '@grafana/ui/unstable';
import { prepare } from '../versions/prepare.mjs';
import { barsOf } from '../versions/timeline.mjs';

const { model } = window;
const theme = createTheme({ colors: { mode: model.theme } });
const timeZone = 'utc';
const [from, to] = [dateTime(model.from), dateTime(model.to)];
const timeRange = { from, to, raw: { from, to } };
const problems = [];

// ---- panels
const center = { display: 'flex', height: '100%', alignItems: 'center', justifyContent: 'center' };
const nothing = ({ panel }) => <div style={center}>{panel.fieldConfig.defaults.noValue}</div>;
const isEmpty = (data) => !data.some((frame) => frame.length && frame.fields.length > 1);

const repeated = (item, width, height, draw, more) => (
  <VizRepeater
    {...{ width, height, source: item.data, renderCounter: 0, orientation: item.panel.options.orientation, ...more }}
    getAlignmentFactors={getDisplayValueAlignmentFactors} renderValue={draw}
    getValues={() => getFieldDisplayValues({
      fieldConfig: item.panel.fieldConfig, reduceOptions: item.panel.options.reduceOptions, data: item.data, theme, timeZone,
      replaceVariables: (text) => text, sparkline: false,
    })}
  />
);

function stat(item, width, height) {
  const { colorMode, graphMode, justifyMode, textMode, text, wideLayout } = item.panel.options;
  return repeated(item, width, height, ({ value, width: w, height: h, count, alignmentFactors }) => (
    <BigValue {...{ theme, width: w, height: h, count, alignmentFactors, colorMode, graphMode, justifyMode, textMode, text }}
      value={value.display} disableWideLayout={!wideLayout} hasLinks={value.hasLinks} />
  ), { autoGrid: true });
}

function bargauge(item, width, height) {
  const { displayMode, showUnfilled, valueMode, namePlacement, minVizWidth, minVizHeight, maxVizHeight, text } = item.panel.options;
  return repeated(item, width, height, ({ value, width: w, height: h, orientation, alignmentFactors }) => (
    <BarGauge {...{ theme, width: w, height: h, orientation, alignmentFactors, displayMode, showUnfilled, namePlacement, text }}
      value={value.display} field={value.field} display={value.view?.getFieldDisplayProcessor(value.colIndex)}
      valueDisplayMode={valueMode} itemSpacing={8} lcdCellWidth={12} />
  ), { minVizWidth, minVizHeight, maxVizHeight });
}

function table(item, width, height) {
  const { cellHeight, sortBy } = item.panel.options;
  if (item.data.length > 1) problems.push(`${item.panel.title}: ${item.data.length} tables, of which one is shown`);
  if (!item.data[0]?.length) return nothing(item);
  return (
    <TableNG data={item.data[0]} {...{ width, height, cellHeight, sortBy, timeRange }} fieldConfig={item.panel.fieldConfig}
      enableVirtualization={false} />
  );
}

// The marks of the annotations, in a chart of uPlot.
function Marks({ config }) {
  useLayoutEffect(() => config.addHook('draw', (plot) => {
    const { ctx, bbox: { left, top, width, height } } = plot;
    ctx.save();
    for (const { time, color } of model.marks) {
      const x = plot.valToPos(time, 'x', true);
      if (x < left || x > left + width) continue;
      ctx.strokeStyle = ctx.fillStyle = theme.visualization.getColorByName(color);
      ctx.setLineDash([4, 3]);
      ctx.beginPath(); ctx.moveTo(x, top); ctx.lineTo(x, top + height); ctx.stroke();
      ctx.beginPath(); ctx.moveTo(x, top + height); ctx.lineTo(x - 5, top + height + 6); ctx.lineTo(x + 5, top + height + 6); ctx.fill();
    }
    ctx.restore();
  }), [config]);
  return null;
}

const timeseries = (item, width, height) => (isEmpty(item.data) ? nothing(item) : (
  <TimeSeries {...{ width, height, timeZone, timeRange }} frames={item.data} structureRev={1}
    legend={item.panel.options.legend} options={item.panel.options}>
    {(config) => <Marks config={config} />}
  </TimeSeries>
));

const AXIS_GAP = 16, LETTERS = 12; // pixels, as in Grafana

function timeline(item, width, height) {
  if (isEmpty(item.data)) return nothing(item);
  const { legend, rowHeight, showValue } = item.panel.options;
  const rows = item.data.filter((frame) => frame.length).map((frame) => ({
    name: getFieldDisplayName(frame.fields[1], frame, item.data), bars: barsOf(frame, item.panel.options, timeRange, theme) }));
  const config = new UPlotConfigBuilder(timeZone);
  config.addScale({ scaleKey: 'x', isTime: true, orientation: 0, direction: 1, range: () => [model.from, model.to] });
  config.addScale({ scaleKey: 'y', orientation: 1, direction: 1, range: () => [0, 1] });
  config.addAxis({ scaleKey: 'x', isTime: true, placement: 'bottom', timeZone, theme, grid: { show: true } });
  config.addAxis({
    scaleKey: 'y', placement: 'left', theme, grid: { show: false }, ticks: { show: false }, gap: AXIS_GAP,
    splits: () => rows.map((_, i) => 1 - (i + 0.5) / rows.length), values: () => rows.map((row) => row.name),
  });
  config.addSeries({ scaleKey: 'y', theme, show: true, pathBuilder: () => null, pointsBuilder: () => false });
  config.addHook('draw', (plot) => {
    const { ctx, bbox: { left, top, width: w, height: h } } = plot;
    ctx.save();
    ctx.font = `${LETTERS}px Inter, sans-serif`;
    ctx.textBaseline = 'middle';
    ctx.textAlign = 'left';
    // The names end at the axis, to which Grafana gives at most 40 % of the width. A longer name loses its beginning.
    const cut = rows.map((row) => row.name.trimStart()).filter((name) => ctx.measureText(name).width > left - AXIS_GAP + 1);
    item.hidden = cut.length ? [`cut off: ${cut.join(', ')}`] : [];
    if (h / rows.length < LETTERS) item.hidden.push(`the names of ${rows.length} rows overlap`);
    rows.forEach((row, i) => {
      const tall = (h / rows.length) * rowHeight, y = top + ((i + 0.5) * h) / rows.length - tall / 2;
      for (const bar of row.bars) {
        const x = Math.max(left, plot.valToPos(bar.start, 'x', true)), end = Math.min(left + w, plot.valToPos(bar.end, 'x', true));
        if (end <= x) continue;
        ctx.fillStyle = bar.color; ctx.globalAlpha = 0.8;
        ctx.fillRect(x, y, Math.max(end - x, 1), tall);
        ctx.globalAlpha = 1;
        if (showValue === 'never' || ctx.measureText(bar.text).width + 8 > end - x) continue;
        ctx.fillStyle = theme.colors.getContrastText(bar.color);
        ctx.fillText(bar.text, x + 4, y + tall / 2);
      }
    });
    ctx.restore();
  });
  const states = new Map(rows.flatMap((row) => row.bars.map((bar) => [bar.text, bar.color])));
  const words = legend.showLegend ? (
    <VizLayout.Legend placement="bottom">
      <VizLegend placement="bottom" displayMode="list" readonly items={[...states].map(([label, color]) => ({ label, color, yAxis: 1 }))} />
    </VizLayout.Legend>
  ) : null;
  return (
    <VizLayout {...{ width, height }} legend={words}>
      {(w, h) => <UPlotChart {...{ config, width: w, height: h }} data={[[model.from, model.to], [0, 1]]}><Marks config={config} /></UPlotChart>}
    </VizLayout>
  );
}

const DRAW = { stat, bargauge, table, timeseries, 'state-timeline': timeline };

class Guard extends Component {
  state = {};
  static getDerivedStateFromError(error) { return { error }; }
  componentDidCatch(error) { problems.push(`${this.props.title}: cannot be drawn: ${error.message}`); }
  render() { return this.state.error ? this.state.error.message : this.props.children; }
}

function Panel({ item }) {
  const { panel: { type, title, description }, box } = item;
  const place = { position: 'absolute', ...box };
  if (type === 'row') return <div style={{ ...center, ...place, justifyContent: 'start', fontSize: 16, fontWeight: 500 }}>{title}</div>;
  return (
    <div style={place} data-title={title} data-type={type}>
      <PanelChrome {...{ title, description, width: box.width, height: box.height }} padding={type === 'table' ? 'none' : 'md'}>
        {(w, h) => <div style={{ width: w, height: h }}><Guard title={title}>{DRAW[type](item, w, h)}</Guard></div>}
      </PanelChrome>
    </div>
  );
}

const Page = () => (
  <ThemeContext.Provider value={theme}>
    <div style={{ background: theme.colors.background.canvas, padding: 16, height: model.height + 60, position: 'relative' }}>
      <div style={{ display: 'flex', justifyContent: 'space-between', height: 36 }}>
        <b>{model.title}</b>
        <span>{model.choice}</span>
        <span>{[from, to].map((t) => dateTimeFormat(t, { timeZone, format: 'YYYY-MM-DD HH:mm:ss' })).join(' to ')}</span>
      </div>
      <div style={{ position: 'relative' }}>{model.panels.map((item) => <Panel key={item.panel.id} item={item} />)}</div>
    </div>
  </ThemeContext.Provider>
);

// These tables have room for one site's exporters. With more they scroll, and their problems are listed first.
const MAY_SCROLL = ['Exporters', 'Unreachable targets'];

// A fraction of a pixel is enough for an ellipsis in a block, but scrollWidth is rounded.
function overflows(element, style) {
  const range = document.createRange();
  range.selectNodeContents(element);
  const edge = element.getBoundingClientRect().right - parseFloat(style.paddingRight);
  return element.scrollWidth > element.clientWidth + 1 || (style.display === 'block' && range.getBoundingClientRect().right > edge + 0.05);
}

// With long names, a host name may lose its domain, because its first part tells the servers apart.
function losesOnlyDomain(element) {
  const text = document.createTreeWalker(element, NodeFilter.SHOW_TEXT).nextNode(), end = text.data.search(/\.[a-z]/);
  if (!model.hasLongNames || end < 0) return false;
  const range = document.createRange();
  range.setStart(text, 0);
  range.setEnd(text, end);
  return range.getBoundingClientRect().right <= element.getBoundingClientRect().right;
}

// What a reader cannot see: text that is cut off, and rows that are scrolled away.
function hidden() {
  const found = model.panels.flatMap((item) => (item.hidden ?? []).map((problem) => `${item.panel.title}: ${problem}`));
  for (const panel of document.querySelectorAll('[data-title]')) {
    const cut = new Set();
    const legendMayScroll = model.hasLongNames && panel.dataset.type === 'timeseries';
    for (const e of panel.querySelectorAll('*')) {
      const style = getComputedStyle(e), { title } = panel.dataset;
      if (style.textOverflow === 'ellipsis' && e.textContent && overflows(e, style) && !losesOnlyDomain(e)) cut.add(e.textContent);
      if (legendMayScroll) continue;
      if (/auto|scroll/.test(style.overflowX) && e.scrollWidth > e.clientWidth + 4) found.push(`${title}: ${e.scrollWidth - e.clientWidth} px to the right are scrolled away`);
      if (/auto|scroll/.test(style.overflowY) && e.scrollHeight > e.clientHeight + 4 && !MAY_SCROLL.includes(title)) found.push(`${title}: ${e.scrollHeight - e.clientHeight} px below are scrolled away`);
    }
    if (cut.size) found.push(`${panel.dataset.title}: cut off: ${[...cut].join(', ')}`);
  }
  return found;
}

// A chart appears only after its legend has been measured.
async function chartsDrawn() {
  const charts = model.panels.filter(({ panel, data }) => ['timeseries', 'state-timeline'].includes(panel.type) && !isEmpty(data));
  const deadline = Date.now() + 60000;
  const missing = () => charts.length - document.querySelectorAll('.uplot canvas').length;
  while (missing() > 0 && Date.now() < deadline) await new Promise(requestAnimationFrame);
  if (missing() > 0) problems.push(`${missing()} charts were not drawn`);
}

window.finish = () => [...new Set([...problems, ...hidden()])];
window.ready = (async () => {
  await initPluginTranslations('pictures');
  for (const item of model.panels.filter(({ frames }) => frames)) {
    item.data = await prepare(item.panel, item.frames.map((frame) => toDataFrame(frame)), theme, timeZone);
    cacheFieldDisplayNames(item.data);
  }
  // Grafana measures a name only once. Without its font, it would measure in one of the system, and cut off the name.
  const styles = createRoot(document.createElement('div'));
  flushSync(() => styles.render(<ThemeContext.Provider value={theme}><GlobalStyles /></ThemeContext.Provider>));
  await Promise.all([400, 500].map((weight) => document.fonts.load(`${weight} ${LETTERS}px Inter`)));
  flushSync(() => createRoot(document.getElementById('root')).render(<Page />));
  await chartsDrawn();
  await document.fonts.ready;
})();
