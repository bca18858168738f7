/** Top-K sketches: their parameters, the top items, and a form that counts an item. */

import { useEffect, useState } from "preact/hooks";
import { showInLine, toBytes } from "../../keys/bytes.ts";
import { formatCount } from "../../keys/format.ts";
import { Problem } from "../../screens/keys/string_value.tsx";
import { useAction } from "../../screens/keys/use_action.ts";
import { Fact } from "../../screens/storage/parts.tsx";
import type { Reply } from "../../session.ts";
import { AddForm } from "../_add_form.tsx";
import type { KeyType, ValueProps } from "../key_type.ts";

const SHOWN_COUNT_MAX = 1000;

export const TOP_K: KeyType = {
  name: "TopK-TYPE",
  title: "Top-K sketch",
  length: undefined,
  inputs: ["Number of top items"],
  create: (key, [k]) => ["TOPK.RESERVE", key, k],
  View: TopKValue,
};

interface Contents {
  readonly info: Map<Reply, Reply>;
  /** Each item, followed by its count. */
  readonly list: readonly Reply[];
}

function TopKValue({ session, name, onChange }: ValueProps) {
  const [contents, setContents] = useState<Contents>();
  const action = useAction();
  const load = async () =>
    setContents({
      info: await session.call("TOPK.INFO", name) as Map<Reply, Reply>,
      list: await session.call("TOPK.LIST", name, "WITHCOUNT") as Reply[],
    });
  useEffect(() => void action.run(load), [session, name]);
  const add = async (item: string) => {
    await session.call("TOPK.ADD", name, item);
    onChange();
    await load();
  };
  if (contents === undefined) return <Problem text={action.problem} />;
  const count = (field: string) =>
    formatCount(Number(contents.info.get(field)));
  return (
    <>
      <dl class="facts">
        <Fact name="Top items">{count("k")}</Fact>
        <Fact name="Width">{count("width")}</Fact>
        <Fact name="Depth">{count("depth")}</Fact>
        <Fact name="Decay">{Number(contents.info.get("decay"))}</Fact>
      </dl>
      <AddForm
        action={action}
        isReadOnly={session.isReadOnly}
        label="Item"
        button="Add item"
        onAdd={add}
      />
      <TopItems list={contents.list} />
    </>
  );
}

function TopItems({ list }: Pick<Contents, "list">) {
  const length = Math.min(list.length / 2, SHOWN_COUNT_MAX);
  return (
    <>
      <table class="entries" aria-label="Top items">
        <thead>
          <tr>
            <th>Item</th>
            <th>Estimated count</th>
          </tr>
        </thead>
        <tbody>
          {Array.from({ length }, (_, i) => (
            <tr key={i}>
              <td class="mono">{showInLine(toBytes(list[2 * i]))}</td>
              <td>{formatCount(Number(list[2 * i + 1]))}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {length < list.length / 2 && (
        <p>The first {formatCount(length)} items are shown.</p>
      )}
    </>
  );
}
