/** Suggestion dictionaries: the completions of a prefix, as it is typed. */

import { useEffect, useState } from "preact/hooks";
import { showInLine, toBytes } from "../../keys/bytes.ts";
import { Problem } from "../../screens/keys/string_value.tsx";
import { useAction } from "../../screens/keys/use_action.ts";
import type { Reply } from "../../session.ts";
import type { KeyType, ValueProps } from "../key_type.ts";

const SHOWN_COUNT = "20";

export const SUGGESTIONS: KeyType = {
  name: "trietype0",
  title: "Suggestions",
  length: ["FT.SUGLEN", "suggestion"],
  inputs: ["Suggestion"],
  create: (key, [text]) => ["FT.SUGADD", key, text, "1"],
  View: SuggestionsValue,
};

function SuggestionsValue({ session, name }: ValueProps) {
  const [prefix, setPrefix] = useState("");
  const [texts, setTexts] = useState<string[]>([]);
  const action = useAction();
  const load = async () => {
    const reply = await session.call(
      "FT.SUGGET",
      name,
      prefix,
      "MAX",
      SHOWN_COUNT,
    );
    setTexts((reply as Reply[]).map((text) => showInLine(toBytes(text))));
  };
  useEffect(() => void action.run(load), [session, name, prefix]);
  return (
    <>
      <div class="toolbar">
        <input
          class="mono keys-search"
          aria-label="Prefix"
          placeholder="Prefix"
          value={prefix}
          onInput={(event) => setPrefix(event.currentTarget.value)}
        />
      </div>
      <ol class="mono" aria-label="Completions">
        {texts.map((text, index) => <li key={index}>{text}</li>)}
      </ol>
      <Problem text={action.problem} />
    </>
  );
}
