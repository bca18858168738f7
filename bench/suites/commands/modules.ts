/** Forms of the commands that Redis has in modules: vector sets, JSON, probabilistic types and time series. */

import {
  ALLOWS_NULL,
  each,
  type Fixture,
  type Form,
  forms,
  REBUILDS,
  small,
  values,
} from "./form.ts";

/** Vector sets with attributes. */
function vectorSets(keys: number, elements: number): Fixture {
  const setup = Array.from(
    { length: elements },
    (_, at) => `VADD k:# FP32 <vector> m:${at} SETATTR {"year":${at}}`,
  );
  return { label: `${elements} vectors`, keys, elements, setup };
}

const VECTOR_SET: readonly Form[] = [
  ...forms(vectorSets(1, 500), [
    "VCARD k:#",
    "VDIM k:#",
    "VINFO k:#",
    "VISMEMBER k:# m:@",
    "VEMB k:# m:@",
    "VGETATTR k:# m:@",
    'VSETATTR k:# m:@ {"year":%}',
    "VLINKS k:# m:@",
    "VRANDMEMBER k:#",
    "VRANGE k:# [m:@ + 10",
    // Without NOTHREAD, Redis searches in short-lived threads, whose time cannot be read.
    "VSIM k:# FP32 <vector> COUNT 10 NOTHREAD",
    "VSIM k:# ELE m:@ WITHSCORES COUNT 10 NOTHREAD",
    "VSIM k:# ELE m:@ COUNT 10 FILTER .year>250 NOTHREAD",
  ]),
  ...forms(vectorSets(128, 16), [
    "VADD k:# FP32 <vector> new:@",
    "VREM k:# m:@",
  ], REBUILDS),
];

const DOCUMENT = JSON.stringify({
  name: "Example",
  count: 1,
  isActive: true,
  address: { city: "Berlin", zip: "10115" },
  items: Array.from({ length: 16 }, (_, index) => index),
});
const DOCUMENTS = small("", `JSON.SET k:# $ ${DOCUMENT}`);
const MANY_DOCUMENTS = values("", ...DOCUMENTS.setup);
const JSON_FORMS: readonly Form[] = [
  ...forms(DOCUMENTS, [
    "JSON.GET k:#",
    "JSON.GET k:# $.address.city",
    "JSON.GET k:# $..city",
    "JSON.GET k:# $.name $.count",
    "JSON.MGET k:# k:@ $.name",
    'JSON.SET k:# $ {"name":"Example","count":%,"items":[1,2,3]}',
    "JSON.SET k:# $.count %",
    "JSON.MSET k:# $.count % k:@ $.count %",
    'JSON.MERGE k:# $.address {"zip":"%"}',
    "JSON.NUMINCRBY k:# $.count 1",
    "JSON.NUMMULTBY k:# $.count 1",
    "JSON.NUMPOWBY k:# $.count 1",
    "JSON.TOGGLE k:# $.isActive",
    "JSON.TYPE k:# $.name",
    "JSON.STRLEN k:# $.name",
    "JSON.OBJKEYS k:# $",
    "JSON.OBJLEN k:# $",
    "JSON.ARRLEN k:# $.items",
    "JSON.ARRINDEX k:# $.items @",
    "JSON.RESP k:# $.address",
    "JSON.DEBUG MEMORY k:#",
  ]),
  ...forms(DOCUMENTS, [
    'JSON.STRAPPEND k:# $.name "more"',
    "JSON.ARRAPPEND k:# $.items 7",
    "JSON.ARRINSERT k:# $.items @ 7",
    "JSON.ARRPOP k:# $.items",
    "JSON.ARRTRIM k:# $.items 1 -1",
    "JSON.DEL k:# $.items[0]",
  ], REBUILDS),
  ...forms(MANY_DOCUMENTS, [
    "JSON.CLEAR k:# $.items",
    "JSON.FORGET k:# $.address",
  ], REBUILDS),
];

const FILTERS = small(
  "",
  "BF.RESERVE k:# 0.01 1000",
  `BF.MADD k:# ${each("m:@", 16)}`,
);
const BLOOM: readonly Form[] = [
  ...forms(FILTERS, [
    "BF.EXISTS k:# m:@",
    "BF.MEXISTS k:# m:1 m:5 other m:@",
    "BF.CARD k:#",
    "BF.INFO k:#",
    "BF.SCANDUMP k:# 0",
  ]),
  ...forms(FILTERS, [
    "BF.ADD k:# new:@",
    "BF.MADD k:# a:@ b:@ c:@ d:@",
    "BF.INSERT k:# ITEMS a:@ b:@",
  ], REBUILDS),
  ...forms(values(""), ["BF.RESERVE k:# 0.01 1000"], REBUILDS),
];

const CUCKOO_FILTERS = small(
  "",
  "CF.RESERVE k:# 1000",
  `CF.INSERT k:# ITEMS ${each("m:@", 16)}`,
);
const CUCKOO: readonly Form[] = [
  ...forms(CUCKOO_FILTERS, [
    "CF.EXISTS k:# m:@",
    "CF.MEXISTS k:# m:1 m:5 other m:@",
    "CF.COUNT k:# m:@",
    "CF.INFO k:#",
    "CF.SCANDUMP k:# 0",
    "CF.COMPACT k:#",
  ]),
  ...forms(CUCKOO_FILTERS, [
    "CF.ADD k:# new:@",
    "CF.ADDNX k:# new:@",
    "CF.INSERT k:# ITEMS a:@ b:@",
    "CF.INSERTNX k:# ITEMS a:@ b:@",
    "CF.DEL k:# m:@",
  ], REBUILDS),
  ...forms(values(""), ["CF.RESERVE k:# 1000"], REBUILDS),
];

const COUNT_MIN: readonly Form[] = [
  ...forms(
    small("", "CMS.INITBYDIM k:# 100 5", `CMS.INCRBY k:# ${each("m:@ 1", 16)}`),
    [
      "CMS.QUERY k:# m:@",
      "CMS.INFO k:#",
      "CMS.INCRBY k:# m:@ 1",
      "CMS.MERGE k:# 1 k:#",
    ],
  ),
  ...forms(values(""), [
    "CMS.INITBYDIM k:# 100 5",
    "CMS.INITBYPROB k:# 0.02 0.05",
  ], REBUILDS),
];

const SKETCHES = small(
  "",
  "TOPK.RESERVE k:# 10 100 5 0.9",
  `TOPK.ADD k:# ${each("m:@", 16)}`,
);
const TOP_K: readonly Form[] = [
  ...forms(SKETCHES, [
    "TOPK.QUERY k:# m:@",
    "TOPK.COUNT k:# m:@",
    "TOPK.LIST k:# WITHCOUNT",
    "TOPK.INFO k:#",
  ]),
  ...forms(
    SKETCHES,
    ["TOPK.ADD k:# m:@", "TOPK.INCRBY k:# m:@ 5"],
    ALLOWS_NULL,
  ),
  ...forms(values(""), ["TOPK.RESERVE k:# 10"], REBUILDS),
];

const DIGESTS = small(
  "",
  "TDIGEST.CREATE k:#",
  `TDIGEST.ADD k:# ${each("@", 16)}`,
);
const T_DIGEST: readonly Form[] = [
  ...forms(DIGESTS, [
    "TDIGEST.QUANTILE k:# 0.5 0.99",
    "TDIGEST.CDF k:# @",
    "TDIGEST.RANK k:# @",
    "TDIGEST.REVRANK k:# @",
    "TDIGEST.BYRANK k:# 3",
    "TDIGEST.BYREVRANK k:# 3",
    "TDIGEST.TRIMMED_MEAN k:# 0.1 0.9",
    "TDIGEST.MIN k:#",
    "TDIGEST.MAX k:#",
    "TDIGEST.INFO k:#",
    "TDIGEST.MERGE k:# 1 k:# OVERRIDE",
  ]),
  ...forms(DIGESTS, ["TDIGEST.ADD k:# @", "TDIGEST.RESET k:#"], REBUILDS),
  ...forms(values(""), ["TDIGEST.CREATE k:#"], REBUILDS),
];

/** Each pair of keys shares a label's value, so a query by it finds two series. */
const SERIES_SETUP = ["k:#", "j:#"].flatMap((key) => [
  `TS.CREATE ${key} DUPLICATE_POLICY LAST LABELS pair #`,
  `TS.MADD ${each(`${key} @ @`, 16)}`,
]);
const SERIES = small("", ...SERIES_SETUP);
const TIME_SERIES: readonly Form[] = [
  ...forms(SERIES, [
    "TS.GET k:#",
    "TS.RANGE k:# - +",
    "TS.RANGE k:# - + AGGREGATION avg 4",
    "TS.REVRANGE k:# - + COUNT 4",
    "TS.READ k:# 12",
    "TS.NRANGE 2 k:# j:# - +",
    "TS.NREVRANGE 2 k:# j:# - + COUNT 4",
    "TS.MGET FILTER pair=#",
    "TS.MRANGE - + FILTER pair=#",
    "TS.MREVRANGE - + COUNT 4 FILTER pair=#",
    "TS.QUERYINDEX pair=#",
    "TS.QUERYLABELS LABELS FILTER pair=#",
    "TS.ALTER k:# RETENTION 0",
    "TS.CREATERULE k:# j:# AGGREGATION avg 4; TS.DELETERULE k:# j:#",
  ]),
  ...forms(SERIES, ["TS.INFO k:#"], ALLOWS_NULL),
  ...forms(SERIES, [
    "TS.ADD k:# 100% @",
    "TS.MADD k:# 100% @ j:# 100% @",
    "TS.INCRBY k:# 1 TIMESTAMP 100%",
    "TS.DECRBY k:# 1 TIMESTAMP 100%",
    "TS.DEL k:# @ @",
  ], REBUILDS),
  ...forms(values(""), ["TS.CREATE k:#"], REBUILDS),
];

/** The forms of this file. */
export const MODULE_FORMS: readonly Form[] = [
  ...VECTOR_SET,
  ...JSON_FORMS,
  ...BLOOM,
  ...CUCKOO,
  ...COUNT_MIN,
  ...TOP_K,
  ...T_DIGEST,
  ...TIME_SERIES,
];
