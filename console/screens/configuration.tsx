/// <reference lib="dom" />
/** All options: what each does, what it is set to, and a way to change it. */

import { useState } from "preact/hooks";
import type {
  DescribedGroup,
  OptionDescription,
} from "../../src/config/option_descriptions.ts";
import { usePolling } from "../polling.ts";
import type { Session } from "../session.ts";

/** Depends on the server, so that there is no default to compare with. */
const OWN_DEFAULT = new Set(["dir"]);

function isDefault(option: OptionDescription, value: string): boolean {
  return OWN_DEFAULT.has(option.name) ||
    value === option.defaultText;
}

async function fetchGroups(): Promise<readonly DescribedGroup[]> {
  const response = await fetch("options.json");
  if (!response.ok) throw new Error("The list of options could not be loaded.");
  return await response.json();
}

export function Configuration({ session }: { session: Session }) {
  const [pattern, setPattern] = useState("");
  const [isChangedOnly, setIsChangedOnly] = useState(false);
  const [outcome, setOutcome] = useState("");
  const { value: loaded, problem, refresh } = usePolling(
    async () => {
      const [reply, groups] = await Promise.all([
        session.call("CONFIG", "GET", "*"),
        fetchGroups(),
      ]);
      return { values: reply as ReadonlyMap<string, string>, groups };
    },
    0,
    [session],
  );
  const values = loaded?.values;
  const rewrite = () =>
    session.call("CONFIG", "REWRITE").then(
      () => setOutcome("Saved to the configuration file."),
      (error) => setOutcome(error.message),
    );
  const isShown = (option: OptionDescription) => {
    const value = values?.get(option.name);
    const words = `${option.name} ${option.summary}`.toLowerCase();
    return value !== undefined && words.includes(pattern.toLowerCase()) &&
      !(isChangedOnly && isDefault(option, value));
  };
  const groups = (loaded?.groups ?? []).map(({ title, options }) => ({
    title,
    options: options.filter(isShown),
  })).filter(({ options }) => options.length > 0);
  return (
    <>
      <header class="toolbar">
        <h1>Configuration</h1>
        <input
          type="search"
          aria-label="Search options"
          placeholder="Search options"
          value={pattern}
          onInput={(event) => setPattern(event.currentTarget.value)}
        />
        <label>
          <input
            type="checkbox"
            checked={isChangedOnly}
            onChange={() => setIsChangedOnly(!isChangedOnly)}
          />{" "}
          Changed only
        </label>
        <button type="button" onClick={rewrite}>
          Save to configuration file
        </button>
        <span role="status">{outcome}</span>
      </header>
      {problem && <p class="bad" role="alert">{problem}</p>}
      {values !== undefined && groups.length === 0 && (
        <p>No matching options.</p>
      )}
      {groups.map(({ title, options }) => (
        <section key={title} class="options">
          <h2>{title}</h2>
          <table>
            <tbody>
              {options.map((option) => (
                <OptionRow
                  key={option.name}
                  option={option}
                  value={values?.get(option.name) ?? ""}
                  session={session}
                  onChange={refresh}
                />
              ))}
            </tbody>
          </table>
        </section>
      ))}
    </>
  );
}

function OptionRow({ option, value, session, onChange }: {
  option: OptionDescription;
  value: string;
  session: Session;
  onChange: () => Promise<void>;
}) {
  const [isEdited, setIsEdited] = useState(false);
  const [problem, setProblem] = useState("");
  const save = async (text: string) => {
    try {
      await session.call("CONFIG", "SET", option.name, text);
      setProblem("");
      setIsEdited(false);
    } catch (error) {
      setProblem((error as Error).message);
    }
    await onChange();
  };
  const hidden = option.isSensitive && value !== "" ? "••••••" : value;
  return (
    <tr>
      <th scope="row" class="mono">{option.name}</th>
      <td class="value">
        {isEdited
          ? (
            <ValueForm
              option={option}
              value={value}
              onSave={save}
              onCancel={() => {
                setProblem("");
                setIsEdited(false);
              }}
            />
          )
          : (
            <>
              <code class={isDefault(option, value) ? "" : "changed"}>
                {hidden || <span class="soft">(empty)</span>}
              </code>{" "}
              {!option.isImmutable && !option.noop && (
                <button
                  type="button"
                  class="plain"
                  aria-label={`Change ${option.name}`}
                  onClick={() => setIsEdited(true)}
                >
                  change
                </button>
              )}
            </>
          )}
        {problem && <p class="bad" role="alert">{problem}</p>}
      </td>
      <td>
        {withCode(option.summary)}{" "}
        <span class="soft">
          {option.isImmutable && "Can only be set at startup. "}
          {option.noop && `No effect: ${option.noop}`}
        </span>
      </td>
    </tr>
  );
}

/** Text in which some words stand between backticks. */
function withCode(text: string) {
  return text.split("`").map((part, index) =>
    index % 2 === 0 ? part : <code key={index}>{part}</code>
  );
}

/** A field for a value: a choice where there are few. */
function ValueForm({ option, value, onSave, onCancel }: {
  option: OptionDescription;
  value: string;
  onSave: (text: string) => void;
  onCancel: () => void;
}) {
  const words = option.choices;
  const common = {
    name: "value",
    "aria-label": option.name,
    autofocus: true,
    ref: (field: HTMLElement | null) => field?.focus(),
  };
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget as HTMLFormElement);
    onSave(String(fields.get("value")));
  };
  return (
    <form
      onSubmit={submit}
      onKeyDown={(event) => event.key === "Escape" && onCancel()}
    >
      {words === undefined
        ? <input {...common} defaultValue={value} spellcheck={false} />
        : (
          <select {...common}>
            {words.map((word) => (
              <option key={word} selected={word === value}>{word}</option>
            ))}
          </select>
        )} <button type="submit" class="primary">Set</button>{" "}
      <button type="button" class="plain" onClick={onCancel}>cancel</button>
    </form>
  );
}
