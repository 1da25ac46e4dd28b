# Custom queries for the test `queries`. They use every part of the format, and their results do not change.
shop_orders:
  query: |
    -- A comment; with a semicolon.
    SELECT state, paid, count(*) AS number, sum(amount) AS amount, avg(amount)::float8 AS mean, max(placed) AS latest,
           bool_or(paid) AS any_paid, 'x' AS unused, 7 AS unlisted, 'text' AS unlisted_text, NULL::int AS unknown
    FROM orders GROUP BY 1, 2;
  master: true
  metrics:
    - state: {usage: LABEL, description: The state}
    - paid: {usage: LABEL}
    - number:
        usage: "COUNTER"
        description: "Orders, with a \\ and a \"quote\",
          on two lines"
    - amount: {usage: GAUGE, description: Amount}
      mean: {usage: GAUGE, description: Two columns in one item}
    - latest: {usage: GAUGE, description: A timestamp}
    - any_paid: {usage: GAUGE, description: A boolean}
    - unused: {usage: DISCARD}
    - unknown: {usage: GAUGE, description: "NULL"}
    - absent: {usage: GAUGE, description: The result lacks it}

shop_labels:
  query: "SELECT 1000000::float8 AS million, 0.00001::float8 AS tiny, 123456.5::float8 AS plain, 1.1::float4 AS single,
    1.50::numeric AS exact, date '2024-02-29' AS day, timestamp '2024-02-29 12:00:00.9' AS local,
    timestamptz '1969-12-31 23:59:58.5+05:30' AS zoned, interval '90 s' AS span, NULL AS nothing, '{1,2}'::int[] AS list,
    inet '10.0.0.1' AS address, $$a \"b\" \\ ü ${HOME}$$ || chr(10) AS odd, 'postgres://app:secret@db' AS url, 1 AS one"
  master: yes
  metrics:
    - million: &label {usage: LABEL}
    - {tiny: *label, plain: *label, single: *label, exact: *label, day: *label, local: *label, zoned: *label, span: *label}
    - {nothing: *label, list: *label, address: *label, odd: *label, url: *label, missing: *label}
    - one: {usage: GAUGE, description: One}

shop_values:
  query: >
    SELECT '12.5'::text AS written, 'Infinity'::float8 AS endless, 'infinity'::timestamptz AS never, date '2024-02-29' AS day,
    9007199254740993 AS huge, interval '1 s' AS span, 250 AS waited, '2s' AS worded, 3 AS coded, 'up' AS named, 5 AS small,
    6 AS "CamelCase"
  master: true
  runonserver: "<9.0.0"
  metrics:
    - written: &gauge {usage: GAUGE, description: A value}
    - {endless: *gauge, never: *gauge, day: *gauge, huge: *gauge, span: *gauge, CamelCase: *gauge}
    - waited: {usage: DURATION, description: A duration}
    - worded: {usage: DURATION, description: A duration}
    - coded: {usage: MAPPEDMETRIC, description: A state, metric_mapping: {up: 1}}
    - named: {usage: MAPPEDMETRIC, description: A state, metric_mapping: {up: 1}}
    - small: {usage: gauge, description: The usage is unknown}

shop_sizes:
  query: |
    SELECT state, ARRAY[0.5, 10, 1000000] AS amount, sum(amount) AS amount_sum, count(*) AS amount_count,
           ARRAY[0, count(*) FILTER (WHERE amount <= 10), count(*)] AS amount_bucket
    FROM orders GROUP BY 1
  master: true
  metrics:
    - state: {usage: LABEL}
    - amount: {usage: HISTOGRAM, description: A histogram}

shop_twice:
  query: SELECT 1 AS value
  master: true
shop_twice:
  query: SET work_mem = '5MB'; SELECT 2 AS value; SELECT 3 AS other
  master: true

shop_disabled:
  query: ""

shop_empty:
  query: SELECT 1 AS value WHERE false
  metrics: [{value: {usage: GAUGE, description: No rows}}]

shop_everywhere:
  query: SELECT current_database() AS datname, current_setting('search_path') AS path, length(current_database()) AS letters
  cache_seconds: 30
  metrics:
    - datname: {usage: LABEL}
    - path: {usage: LABEL}
    - letters: {usage: GAUGE, description: It runs in each database}
