/** Bloom filters: their figures, and a form that checks or adds an item. */

import { useEffect, useState } from "preact/hooks";
import { formatCount } from "../../keys/format.ts";
import { Problem } from "../../screens/keys/string_value.tsx";
import { useAction } from "../../screens/keys/use_action.ts";
import { Fact } from "../../screens/storage/parts.tsx";
import type { Reply } from "../../session.ts";
import type { KeyType, ValueProps } from "../key_type.ts";

export const BLOOM: KeyType = {
  name: "MBbloom--",
  title: "Bloom filter",
  length: ["BF.CARD", "item"],
  inputs: ["Item"],
  create: (key, [item]) => ["BF.ADD", key, item],
  View: BloomValue,
};

function BloomValue({ session, name, onChange }: ValueProps) {
  const [info, setInfo] = useState<Map<Reply, Reply>>();
  const [item, setItem] = useState("");
  const [answer, setAnswer] = useState("");
  const action = useAction();
  const load = async () =>
    setInfo(await session.call("BF.INFO", name) as Map<Reply, Reply>);
  useEffect(() => void action.run(load), [session, name]);
  const check = async () => {
    const isFound = await session.call("BF.EXISTS", name, item);
    setAnswer(isFound ? "Probably in the filter." : "Not in the filter.");
  };
  const add = async () => {
    const isNew = await session.call("BF.ADD", name, item);
    setAnswer(isNew ? "Added." : "Probably in the filter already.");
    onChange();
    await load();
  };
  if (info === undefined) return <Problem text={action.problem} />;
  const count = (field: string) => formatCount(Number(info.get(field)));
  return (
    <>
      <dl class="facts">
        <Fact name="Capacity">{count("Capacity")}</Fact>
        <Fact name="Sub-filters">{count("Number of filters")}</Fact>
        <Fact name="Expansion">
          {info.get("Expansion rate") === null
            ? "does not scale"
            : count("Expansion rate")}
        </Fact>
      </dl>
      <form
        class="toolbar"
        onSubmit={(event) => {
          event.preventDefault();
          action.run(check);
        }}
      >
        <input
          class="mono keys-search"
          aria-label="Item"
          placeholder="Item"
          value={item}
          onInput={(event) => {
            setItem(event.currentTarget.value);
            setAnswer("");
          }}
        />
        <button type="submit" disabled={action.isRunning}>Check</button>
        <button
          type="button"
          disabled={action.isRunning || session.isReadOnly}
          onClick={() => action.run(add)}
        >
          Add item
        </button>
        <span role="status">{answer}</span>
      </form>
      <Problem text={action.problem} />
    </>
  );
}
