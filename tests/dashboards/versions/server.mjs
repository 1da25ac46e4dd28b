// Takes the place of @grafana/runtime, and so of Grafana's server, which is not published as a package. The rules are those
// of pkg/promlib in Grafana's source: the step, the variables of the time range, and a frame for each series.
import { dateTime, rangeUtil } from 'source-data';
import { from } from 'rxjs';

export const config = { featureToggles: {}, buildInfo: {} };
export const reportInteraction = () => {};
export const toDataQueryResponse = ({ data }) => ({ data });

// The function that sends a request to Prometheus.
let prometheus;
export function connect(send) {
  prometheus = send;
}

// A request that names no number of points gets this many.
const DEFAULT_POINTS = 100;
// A data source assumes this scrape interval, unless its settings have another.
const SCRAPE_SECONDS = 15;

function frameOf(query, series, meta, stepMs) {
  const points = series.values ?? [series.value];
  const legend = query.legendFormat?.replace(/\{\{\s*(.+?)\s*\}\}/g, (_, label) => series.metric[label] ?? '');
  return {
    refId: query.refId, meta, length: points.length,
    fields: [
      { name: 'Time', type: 'time', config: { interval: stepMs }, values: points.map(([time]) => time * 1000) },
      { name: series.metric.__name__ ?? 'Value', type: 'number', labels: series.metric,
        config: legend ? { displayNameFromDS: legend } : {}, values: points.map(([, value]) => Number(value)) },
    ],
  };
}

async function framesOf(query, range, points = DEFAULT_POINTS) {
  const { intervalMs } = rangeUtil.calculateInterval(range, points, query.interval || '15s');
  const step = intervalMs / 1000;
  const [start, end] = [range.from.unix(), range.to.unix()];
  const values = { __interval_ms: intervalMs, __interval: `${step}s`, __range_s: end - start, __range: `${end - start}s`,
    __rate_interval: `${Math.max(step + SCRAPE_SECONDS, 4 * SCRAPE_SECONDS)}s` };
  const expr = query.expr.replace(/\$(\w+)/g, (text, name) => values[name] ?? text);
  const response = await (query.instant
    ? prometheus('query', { query: expr, time: end })
    : prometheus('query_range', { query: expr, start: start - (start % step), end: end - (end % step), step }));
  if (response.status !== 'success') throw new Error(`${query.refId}: ${response.error}`);
  const { result, resultType } = response.data;
  const meta = { custom: { resultType }, executedQueryString: `Step: ${step}s` };
  if (!result.length) return [{ refId: query.refId, meta, length: 0, fields: [] }];
  return result.map((series) => frameOf(query, series, meta, intervalMs));
}

async function respond(queries, range, points) {
  const frames = await Promise.all(queries.map((query) => framesOf(query, range, points)));
  return { data: frames.flat() };
}

export class DataSourceWithBackend {
  getRef() { return {}; }
  getRequestHeaders() { return {}; }
  query({ targets, range, maxDataPoints, scopedVars }) {
    return from(respond(targets.map((target) => this.applyTemplateVariables(target, scopedVars)), range, maxDataPoints));
  }
}

// The annotations of Grafana 10 and 11 send their request themselves.
export const getBackendSrv = () => ({
  fetch: ({ data }) => from(respond(data.queries, { from: dateTime(Number(data.from)), to: dateTime(Number(data.to)) })),
});

// Grafana's code imports these, but does not call them for our queries.
export const getTemplateSrv = undefined;
export const getDataSourceSrv = undefined;
export const isFetchError = undefined;
