/** Replies of the queries by labels, as recorded from Redis 8.8 with its time series module. */

import type { Fact } from "../../../commands/reply_facts.ts";
import { checkRecorded } from "../../_bf_module.ts";

const SETUP = [
  "TS.CREATE b labels x y t 1 g A",
  "TS.CREATE a labels x y t 2 g A",
  "TS.CREATE c labels x z t 10 g B",
  "TS.CREATE d labels x y",
  'TS.CREATE e labels X Y q "a b" r a=b s a!b',
  "TS.CREATE f labels x w x v",
  "TS.CREATE n",
  "TS.ADD a 1 1.5",
  "TS.ADD a 2 3",
  "TS.ADD a 11 4",
  "TS.ADD b 2 10",
  "TS.ADD b 3 nan",
  "TS.ADD b 11 nan",
];

const checkQueries = (name: string, protocol: number, facts: readonly Fact[]) =>
  checkRecorded(name, facts, protocol, SETUP);

checkQueries("filters select series, and malformed ones are refused", 2, [
  ["TS.QUERYINDEX x=y", "*3 a b d"],
  ["TS.QUERYINDEX X=Y", "*1 e"],
  ["TS.QUERYINDEX x=Y", "*0"],
  ["TS.QUERYINDEX x=w", "*1 f"],
  ["TS.QUERYINDEX x=v", "*1 f"],
  ["TS.QUERYINDEX x=v x!=w", "*0"],
  ["TS.QUERYINDEX x=", "-ERR TSDB: please provide at least one matcher"],
  ["TS.QUERYINDEX x!=", "-ERR TSDB: please provide at least one matcher"],
  ["TS.QUERYINDEX x!=y", "-ERR TSDB: please provide at least one matcher"],
  ["TS.QUERYINDEX x", "-ERR TSDB: failed parsing labels"],
  ['TS.QUERYINDEX ""', "-ERR TSDB: failed parsing labels"],
  ["TS.QUERYINDEX =y", "-ERR TSDB: please provide at least one matcher"],
  ["TS.QUERYINDEX =", "-ERR TSDB: failed parsing labels"],
  ["TS.QUERYINDEX !=", "-ERR TSDB: failed parsing labels"],
  ["TS.QUERYINDEX x=y !=y", "*0"],
  ["TS.QUERYINDEX x=y !=", "-ERR TSDB: failed parsing labels"],
  ["TS.QUERYINDEX x=y g=", "*1 d"],
  ["TS.QUERYINDEX x=y g!=", "*2 a b"],
  ["TS.QUERYINDEX x=(y,z) g!=A", "*2 c d"],
  ["TS.QUERYINDEX x=(y,z) t!=(1,10)", "*2 a d"],
  ["TS.QUERYINDEX x=()", "*0"],
  ["TS.QUERYINDEX x=y g=()", "*0"],
  ["TS.QUERYINDEX x=y g!=()", "*3 a b d"],
  ["TS.QUERYINDEX x=(y", "-ERR TSDB: failed parsing labels"],
  ["TS.QUERYINDEX x=(", "-ERR TSDB: failed parsing labels"],
  ["TS.QUERYINDEX x=y)", "*0"],
  ["TS.QUERYINDEX x=(y,)", "-ERR TSDB: failed parsing labels"],
  ["TS.QUERYINDEX x=(,y)", "-ERR TSDB: failed parsing labels"],
  ["TS.QUERYINDEX x=(,)", "-ERR TSDB: failed parsing labels"],
  ["TS.QUERYINDEX x=(y,,z)", "-ERR TSDB: failed parsing labels"],
  ['TS.QUERYINDEX "x=(y, z)"', "*3 a b d"],
  ["TS.QUERYINDEX x=(y,y)", "*3 a b d"],
  ["TS.QUERYINDEX x=(y)z", "-ERR TSDB: failed parsing labels"],
  ["TS.QUERYINDEX x=((y))", "*0"],
  ["TS.QUERYINDEX x=y,z", "*0"],
  ["TS.QUERYINDEX x==y", "*3 a b d"],
  ["TS.QUERYINDEX x=y=z", "*3 a b d"],
  ["TS.QUERYINDEX =x=y", "*3 a b d"],
  ["TS.QUERYINDEX x=y=", "*3 a b d"],
  ["TS.QUERYINDEX x==", "-ERR TSDB: please provide at least one matcher"],
  ["TS.QUERYINDEX x=y g==", "*1 d"],
  ["TS.QUERYINDEX r=a=b", "*0"],
  ["TS.QUERYINDEX r=(a=b)", "-ERR TSDB: failed parsing labels"],
  ["TS.QUERYINDEX s=a!b", "*1 e"],
  ["TS.QUERYINDEX X=Y s!=a!b", "*1 e"],
  ["TS.QUERYINDEX X=Y r!=a=b", "*1 e"],
  ["TS.QUERYINDEX x=y t!==1", "*2 a d"],
  ["TS.QUERYINDEX x=y t!1=", "*3 a b d"],
  ["TS.QUERYINDEX x=y t=1!=2", "*2 a d"],
  ['TS.QUERYINDEX "q=a b"', "*1 e"],
  ["TS.QUERYINDEX 'q=\"a b\"'", "*0"],
  ["TS.QUERYINDEX 'q=(\"a b\")'", "*0"],
  ["TS.QUERYINDEX x=y x=z", "*0"],
  ["TS.QUERYINDEX x=y nosuch!=1", "*3 a b d"],
  ["TS.QUERYINDEX x=y nosuch=1", "*0"],
  [
    "TS.QUERYINDEX",
    "-ERR wrong number of arguments for 'ts.queryindex' command",
  ],
]);

checkQueries(
  "TS.MGET shows last samples and the labels that are asked for",
  2,
  [
    ["TS.MGET x=y", "-ERR wrong number of arguments for 'ts.mget' command"],
    ["TS.MGET filter", "-ERR wrong number of arguments for 'ts.mget' command"],
    ["TS.MGET a b", "-ERR wrong number of arguments for 'ts.mget' command"],
    [
      "TS.MGET withlabels filter",
      "-ERR TSDB: please provide at least one matcher",
    ],
    [
      "TS.MGET filter x=y",
      "*3 *3 a *0 *2 :11 +4 *3 b *0 *2 :11 +NaN *3 d *0 *0",
    ],
    [
      "TS.MGET foo filter x=y",
      "*3 *3 a *0 *2 :11 +4 *3 b *0 *2 :11 +NaN *3 d *0 *0",
    ],
    ["TS.MGET filter x=y withlabels", "-ERR TSDB: failed parsing labels"],
    ["TS.MGET filter x=y latest", "-ERR TSDB: failed parsing labels"],
    [
      "TS.MGET filter x=y selected_labels t",
      "-ERR TSDB: failed parsing labels",
    ],
    ["TS.MGET filter x!=y", "-ERR TSDB: please provide at least one matcher"],
    ["TS.MGET filter x", "-ERR TSDB: failed parsing labels"],
    ["TS.MGET withlabels filter x=z", "*1 *3 c *3 *2 x z *2 t 10 *2 g B *0"],
    [
      "TS.MGET selected_labels t no X t filter x=z",
      "*1 *3 c *4 *2 t 10 *2 no $-1 *2 x z *2 t 10 *0",
    ],
    ["TS.MGET selected_labels x filter x=w", "*1 *3 f *1 *2 x w *0"],
    ["TS.MGET withlabels filter x=w", "*1 *3 f *2 *2 x w *2 x v *0"],
    [
      "TS.MGET selected_labels filter x=z",
      "-ERR TSDB: SELECT_LABELS should have at least 1 parameter",
    ],
    [
      "TS.MGET selected_labels t latest filter x=z",
      "*1 *3 c *2 *2 t 10 *2 latest $-1 *0",
    ],
    ["TS.MGET selected_labels t count filter x=z", "*1 *3 c *1 *2 t 10 *0"],
    [
      "TS.MGET selected_labels t withlabels filter x=z",
      "-ERR TSDB: cannot accept WITHLABELS and SELECT_LABELS together",
    ],
    ["TS.MGET filter x=z filter x=y", "-ERR TSDB: failed parsing labels"],
    ["TS.CREATE long labels xy 1 y 2", "+OK"],
    [
      "TS.MGET selected_labels x xyz filter y=2",
      "*1 *3 long *2 *2 x $-1 *2 xyz $-1 *0",
    ],
  ],
);

checkQueries("TS.MRANGE checks the order of its clauses", 2, [
  ["TS.MRANGE - + filter", "-ERR TSDB: missing labels for filter argument"],
  ["TS.MRANGE - + x=y", "-ERR TSDB: missing FILTER argument"],
  ["TS.MRANGE - + a b", "-ERR TSDB: missing FILTER argument"],
  ["TS.MRANGE - filter x=y", "-ERR TSDB: wrong toTimestamp"],
  ["TS.MRANGE a + filter x=y", "-ERR TSDB: wrong fromTimestamp"],
  ["TS.MRANGE a + b c", "-ERR TSDB: wrong fromTimestamp"],
  [
    "TS.MRANGE - + filter x=y",
    "*3 *3 a *0 *3 *2 :1 +1.5 *2 :2 +3 *2 :11 +4 *3 b *0 *3 *2 :2 +10 *2 :3 +NaN *2 :11 +NaN *3 d *0 *0",
  ],
  [
    "TS.MRANGE - + filter x!=y",
    "-ERR TSDB: please provide at least one matcher",
  ],
  ["TS.MRANGE - + filter x=z count 1", "-ERR TSDB: failed parsing labels"],
  ["TS.MRANGE - + filter x=z withlabels", "-ERR TSDB: failed parsing labels"],
  ["TS.MRANGE - + filter x=z latest", "-ERR TSDB: failed parsing labels"],
  [
    "TS.MRANGE - + filter x=z selected_labels t",
    "-ERR TSDB: failed parsing labels",
  ],
  [
    "TS.MRANGE - + filter x=z aggregation avg 10",
    "-ERR TSDB: failed parsing labels",
  ],
  [
    "TS.MRANGE - + selected_labels t count 1 filter x=z",
    "*1 *3 c *1 *2 t 10 *0",
  ],
  [
    "TS.MRANGE - + selected_labels t latest filter x=z",
    "*1 *3 c *2 *2 t 10 *2 latest $-1 *0",
  ],
  [
    "TS.MRANGE - + selected_labels t empty filter x=z",
    "*1 *3 c *2 *2 t 10 *2 empty $-1 *0",
  ],
  [
    "TS.MRANGE - + selected_labels t align 0 aggregation avg 5 filter x=z",
    "*1 *3 c *3 *2 t 10 *2 align $-1 *2 0 $-1 *0",
  ],
  [
    "TS.MRANGE - + selected_labels t filter_by_ts 2 filter x=z",
    "*1 *3 c *1 *2 t 10 *0",
  ],
  [
    "TS.MRANGE - + selected_labels t filter_by_value 2 9 filter x=z",
    "*1 *3 c *1 *2 t 10 *0",
  ],
  [
    "TS.MRANGE - + selected_labels t reduce filter x=z",
    "*1 *3 c *1 *2 t 10 *0",
  ],
  [
    "TS.MRANGE - + selected_labels t buckettimestamp filter x=z",
    "*1 *3 c *2 *2 t 10 *2 buckettimestamp $-1 *0",
  ],
  [
    "TS.MRANGE - + selected_labels filter x=z",
    "-ERR TSDB: SELECT_LABELS should have at least 1 parameter",
  ],
  [
    "TS.MRANGE - + withlabels selected_labels t filter x=z",
    "-ERR TSDB: cannot accept WITHLABELS and SELECT_LABELS together",
  ],
  [
    "TS.MRANGE - + aggregation min,max 10 filter t=2",
    "*1 *3 a *0 *2 *3 :0 +1.5 +3 *3 :10 +4 +4",
  ],
]);

checkQueries("GROUPBY reduces the samples of each timestamp", 2, [
  [
    "TS.MRANGE - + filter x=z groupby g reduce max count 1",
    "-ERR wrong number of arguments for 'ts.mrange' command",
  ],
  [
    "TS.MRANGE - + filter x=z groupby g reduce max withlabels",
    "-ERR wrong number of arguments for 'ts.mrange' command",
  ],
  [
    "TS.MRANGE - + filter x=y groupby",
    "-ERR wrong number of arguments for 'ts.mrange' command",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g",
    "-ERR wrong number of arguments for 'ts.mrange' command",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce",
    "-ERR wrong number of arguments for 'ts.mrange' command",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g foo max",
    "-ERR wrong number of arguments for 'ts.mrange' command",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce foo",
    "-ERR TSDB: Invalid reducer type",
  ],
  [
    "TS.MRANGE - + filter groupby g reduce max",
    "-ERR TSDB: missing labels for filter argument",
  ],
  [
    "TS.MRANGE - + groupby g reduce max filter x=y",
    "-ERR TSDB: GROUPBY should always come after filter",
  ],
  ["TS.MRANGE - + filter x=y groupby no reduce max", "*0"],
  ["TS.MRANGE - + filter x=y groupby G reduce max", "*0"],
  [
    "TS.MRANGE - + withlabels filter x=(y,z) groupby t reduce MAX",
    "*3 *3 t=1 *3 *2 t 1 *2 __reducer__ max *2 __source__ b *3 *2 :2 +10 *2 :3 +NaN *2 :11 +NaN *3 t=10 *3 *2 t 10 *2 __reducer__ max *2 __source__ c *0 *3 t=2 *3 *2 t 2 *2 __reducer__ max *2 __source__ a *3 *2 :1 +1.5 *2 :2 +3 *2 :11 +4",
  ],
  [
    "TS.MRANGE - + withlabels filter x=w groupby x reduce max",
    "*1 *3 x=w *3 *2 x w *2 __reducer__ max *2 __source__ f *0",
  ],
  [
    "TS.MRANGE - + selected_labels g t __reducer__ __source__ filter x=y groupby g reduce max",
    "*1 *3 g=A *4 *2 g A *2 t $-1 *2 __reducer__ max *2 __source__ a,b *4 *2 :1 +1.5 *2 :2 +10 *2 :3 +NaN *2 :11 +4",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce sum",
    "*1 *3 g=A *0 *4 *2 :1 +1.5 *2 :2 +13 *2 :3 +NaN *2 :11 +4",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce min",
    "*1 *3 g=A *0 *4 *2 :1 +1.5 *2 :2 +3 *2 :3 +NaN *2 :11 +4",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce max",
    "*1 *3 g=A *0 *4 *2 :1 +1.5 *2 :2 +10 *2 :3 +NaN *2 :11 +4",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce avg",
    "*1 *3 g=A *0 *4 *2 :1 +1.5 *2 :2 +6.5 *2 :3 +NaN *2 :11 +4",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce range",
    "*1 *3 g=A *0 *4 *2 :1 +0 *2 :2 +7 *2 :3 +NaN *2 :11 +0",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce count",
    "*1 *3 g=A *0 *4 *2 :1 +1 *2 :2 +2 *2 :3 +0 *2 :11 +1",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce countnan",
    "*1 *3 g=A *0 *4 *2 :1 +0 *2 :2 +0 *2 :3 +1 *2 :11 +1",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce countall",
    "*1 *3 g=A *0 *4 *2 :1 +1 *2 :2 +2 *2 :3 +1 *2 :11 +2",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce std.p",
    "*1 *3 g=A *0 *4 *2 :1 +0 *2 :2 +3.5 *2 :3 +NaN *2 :11 +0",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce std.s",
    "*1 *3 g=A *0 *4 *2 :1 +0 *2 :2 +4.949747468305833 *2 :3 +NaN *2 :11 +0",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce var.p",
    "*1 *3 g=A *0 *4 *2 :1 +0 *2 :2 +12.25 *2 :3 +NaN *2 :11 +0",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce var.s",
    "*1 *3 g=A *0 *4 *2 :1 +0 *2 :2 +24.5 *2 :3 +NaN *2 :11 +0",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce first",
    "-ERR TSDB: Invalid reducer type",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce last",
    "-ERR TSDB: Invalid reducer type",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce twa",
    "-ERR TSDB: Invalid reducer type",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce min,max",
    "-ERR TSDB: Invalid reducer type",
  ],
  [
    "TS.MREVRANGE - + count 2 filter x=y groupby g reduce sum",
    "*1 *3 g=A *0 *2 *2 :11 +4 *2 :3 +NaN",
  ],
  [
    "TS.MRANGE - + count 2 filter x=y groupby g reduce sum",
    "*1 *3 g=A *0 *2 *2 :1 +1.5 *2 :2 +13",
  ],
  [
    "TS.MRANGE - + filter_by_value 0 11 filter x=y groupby g reduce sum",
    "*1 *3 g=A *0 *3 *2 :1 +1.5 *2 :2 +13 *2 :11 +4",
  ],
  [
    "TS.MRANGE - + aggregation min,max 10 filter x=y groupby g reduce sum",
    "-ERR TSDB: GROUPBY is not allowed when multiple aggregators are specified",
  ],
  [
    "TS.MRANGE - + aggregation max 3 empty filter x=y groupby g reduce sum",
    "*1 *3 g=A *0 *4 *2 :0 +13 *2 :3 +NaN *2 :6 +NaN *2 :9 +4",
  ],
  [
    "TS.MRANGE 2 20 aggregation max 10 filter x=y groupby g reduce sum",
    "*1 *3 g=A *0 *2 *2 :0 +13 *2 :10 +4",
  ],
  [
    "TS.MRANGE 0 2 aggregation max 10 buckettimestamp end filter x=y groupby g reduce sum",
    "*1 *3 g=A *0 *1 *2 :10 +13",
  ],
]);

checkQueries("LATEST includes the open bucket of a compaction", 2, [
  ["TS.CREATE m labels is sum", "+OK"],
  ["TS.CREATERULE a m aggregation sum 10", "+OK"],
  ["TS.ADD a 21 1", ":21"],
  ["TS.ADD a 35 2", ":35"],
  ["TS.MGET filter is=sum", "*1 *3 m *0 *2 :20 +1"],
  ["TS.MGET latest filter is=sum", "*1 *3 m *0 *2 :30 +2"],
  ["TS.MRANGE - + latest filter is=sum", "*1 *3 m *0 *2 *2 :20 +1 *2 :30 +2"],
  [
    "TS.MREVRANGE - + latest filter is=sum groupby is reduce max",
    "*1 *3 is=sum *0 *2 *2 :30 +2 *2 :20 +1",
  ],
]);

checkQueries("RESP3 has maps by key", 3, [
  ["TS.QUERYINDEX x=y", "~3 a b d"],
  ["TS.QUERYINDEX x=no", "~0"],
  ["TS.MGET filter x=y", "%3 a *2 %0 *2 :11 ,4 b *2 %0 *2 :11 ,nan d *2 %0 *0"],
  ["TS.MGET withlabels filter x=z", "%1 c *2 %3 x z t 10 g B *0"],
  ["TS.MGET selected_labels t no filter x=z", "%1 c *2 %2 t 10 no _ *0"],
  ["TS.MRANGE - + filter x=z", "%1 c *3 %0 %1 aggregators *0 *0"],
  ["TS.MRANGE - + filter x=no", "%0"],
  [
    "TS.MRANGE - + withlabels aggregation STD.P 10 filter x=z",
    "%1 c *3 %3 x z t 10 g B %1 aggregators *1 std.p *0",
  ],
  [
    "TS.MRANGE - + aggregation min,countNaN 10 filter x=z",
    "%1 c *3 %0 %1 aggregators *2 min countnan *0",
  ],
  [
    "TS.MRANGE - + filter x=y groupby g reduce SUM",
    "%1 g=A *4 %0 %1 reducers *1 sum %1 sources *2 a b *4 *2 :1 ,1.5 *2 :2 ,13 *2 :3 ,nan *2 :11 ,4",
  ],
  [
    "TS.MRANGE - + withlabels aggregation max 5 filter x=y groupby g reduce countNaN",
    "%1 g=A *4 %1 g A %1 reducers *1 countnan %1 sources *2 a b *2 *2 :0 ,0 *2 :10 ,0",
  ],
  [
    "TS.MRANGE - + selected_labels g t __source__ filter x=y groupby g reduce sum",
    "%1 g=A *4 %3 g A t _ __source__ a,b %1 reducers *1 sum %1 sources *2 a b *4 *2 :1 ,1.5 *2 :2 ,13 *2 :3 ,nan *2 :11 ,4",
  ],
]);

checkQueries("a query leaves out the series that the user may not read", 2, [
  ["ACL setuser u on nopass +@all ~a ~c", "+OK"],
  ["AUTH u x", "+OK"],
  ["TS.QUERYINDEX x=y", "*1 a"],
  ["TS.MGET filter x=y", "*1 *3 a *0 *2 :11 +4"],
  ["TS.MGET filter x=z", "*1 *3 c *0 *0"],
  [
    "TS.MRANGE - + filter x=y",
    "*1 *3 a *0 *3 *2 :1 +1.5 *2 :2 +3 *2 :11 +4",
  ],
  ["TS.MRANGE - + filter x=z", "*1 *3 c *0 *0"],
  [
    "TS.MRANGE - + filter x=y groupby g reduce max",
    "*1 *3 g=A *0 *3 *2 :1 +1.5 *2 :2 +3 *2 :11 +4",
  ],
  [
    "TS.MRANGE - + filter x=y t=2",
    "*1 *3 a *0 *3 *2 :1 +1.5 *2 :2 +3 *2 :11 +4",
  ],
]);

checkQueries(
  "a reverse GROUPBY takes first and last in the order of time",
  2,
  [
    [
      "TS.MREVRANGE - + AGGREGATION last 10 FILTER t=2",
      "*1 *3 a *0 *2 *2 :10 +4 *2 :0 +1.5",
    ],
    [
      "TS.MREVRANGE - + AGGREGATION last 10 FILTER t=2 GROUPBY t REDUCE max",
      "*1 *3 t=2 *0 *2 *2 :10 +4 *2 :0 +3",
    ],
  ],
);
