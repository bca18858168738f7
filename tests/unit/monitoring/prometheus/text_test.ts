import { strict as assert } from "node:assert";
import { fromText } from "../../../../src/base/byte_string.ts";
import {
  histogramSamples,
  labels,
  MetricsText,
} from "../../../../src/monitoring/metrics_text.ts";

Deno.test("metrics are written as Prometheus reads them", () => {
  const text = new MetricsText();
  text.gauge("a", "An a.", 1.5);
  text.add("none", "gauge", "Nothing.", []);
  text.add("b", "counter", "A b.", [
    { labels: labels({ one: "1", two: "2" }), value: 1e21 },
    { labels: labels({ one: "3", two: "4" }), value: -Infinity },
  ]);
  text.add(
    "c",
    "histogram",
    "A c.",
    histogramSamples(labels({ d: "e" }), [[0.5, 1]], 3, 7),
  );
  assert.equal(
    text.toString(),
    `# HELP a An a.
# TYPE a gauge
a 1.5
# HELP b A b.
# TYPE b counter
b{one="1",two="2"} 1e+21
b{one="3",two="4"} -Inf
# HELP c A c.
# TYPE c histogram
c_bucket{d="e",le="0.5"} 1
c_bucket{d="e",le="+Inf"} 3
c_sum{d="e"} 7
c_count{d="e"} 3
`,
  );
});

Deno.test("labels hold any bytes, and end where they should", () => {
  const text = new MetricsText();
  const value = fromText('é"\\') + "\xff\n";
  text.add("a", "gauge", "An a.", [{ labels: labels({ b: value }), value: 1 }]);
  const line = text.toString().split("\n")[2];
  assert.equal(line, 'a{b="%C3%A9\\"\\\\%FF\\n"} 1');
});
