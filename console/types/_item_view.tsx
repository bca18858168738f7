/** The view of a value whose items cannot be listed: its properties, and a form that asks about an item. */

import { useEffect, useState } from "preact/hooks";
import { formatCount } from "../keys/format.ts";
import { Problem } from "../screens/keys/string_value.tsx";
import { useAction } from "../screens/keys/use_action.ts";
import { Fact } from "../screens/storage/parts.tsx";
import type { Reply } from "../session.ts";
import type { ValueProps } from "./key_type.ts";

/** A button of the form. It sends a command with the key and the item. */
export interface ItemAction {
  readonly label: string;
  readonly command: string;
  /** The arguments after the item. */
  readonly rest?: readonly string[];
  /** The sentence that is shown for a reply. */
  answer(reply: Reply): string;
}

/** The properties and the buttons of a type's view. */
export interface ItemViewDescription {
  /** The command that returns the properties as a map. */
  readonly infoCommand: string;
  /** The properties to show, each with the text for a null. */
  readonly facts:
    readonly (readonly [title: string, field: string, ifNull?: string])[];
  /** The action that submitting the form runs. */
  readonly query: ItemAction;
  readonly writes: readonly ItemAction[];
}

export function ItemView(props: ValueProps & ItemViewDescription) {
  const { facts, infoCommand, name, onChange, query, session, writes } = props;
  const [info, setInfo] = useState<Map<Reply, Reply>>();
  const [item, setItem] = useState("");
  const [answer, setAnswer] = useState("");
  const action = useAction();
  const load = async () =>
    setInfo(await session.call(infoCommand, name) as Map<Reply, Reply>);
  useEffect(() => void action.run(load), [session, name]);
  const ask = async ({ answer, command, rest = [] }: ItemAction) =>
    setAnswer(answer(await session.call(command, name, item, ...rest)));
  const write = async (one: ItemAction) => {
    await ask(one);
    onChange();
    await load();
  };
  if (info === undefined) return <Problem text={action.problem} />;
  return (
    <>
      <dl class="facts">
        {facts.map(([title, field, ifNull]) => (
          <Fact key={field} name={title}>
            {info.get(field) === null
              ? ifNull
              : formatCount(Number(info.get(field)))}
          </Fact>
        ))}
      </dl>
      <form
        class="toolbar"
        onSubmit={(event) => {
          event.preventDefault();
          action.run(() => ask(query));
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
        <button type="submit" disabled={action.isRunning}>{query.label}</button>
        {writes.map((one) => (
          <button
            key={one.label}
            type="button"
            disabled={action.isRunning || session.isReadOnly}
            onClick={() => action.run(() => write(one))}
          >
            {one.label}
          </button>
        ))}
        <span role="status">{answer}</span>
      </form>
      <Problem text={action.problem} />
    </>
  );
}
