/// <reference lib="dom" />
/** A form for a user, with the command that it will send. */

import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { showInLine } from "../../keys/bytes.ts";
import type { Session } from "../../session.ts";
import type { AclUser } from "../../users/acl_user.ts";
import {
  COMMAND_PRESETS,
  PASSWORD_CHOICES,
  type PasswordChoice,
  rulesOf,
  type UserForm,
  withoutSecrets,
} from "../../users/changes.ts";

/** Stands for bytes that are no text, and would be saved instead of them. */
const UNREADABLE = "\ufffd";

export function UserEditor(
  { session, name, form: before, taken = [], onSaved, onCancel }: {
    session: Session;
    /** Undefined for a new user. */
    name?: Uint8Array;
    form: UserForm;
    /** Users whose names a new one cannot have. */
    taken?: readonly AclUser[];
    onSaved: (name: Uint8Array) => void;
    onCancel: () => void;
  },
) {
  const [form, setForm] = useState(before);
  const [typedName, setTypedName] = useState("");
  const [problem, setProblem] = useState("");
  const element = useRef<HTMLFormElement>(null);
  useEffect(() => element.current!.querySelector("input")!.focus(), []);
  const target = name ?? new TextEncoder().encode(typedName);
  const rules = rulesOf(form, name && before);
  const set = (change: Partial<UserForm>) => setForm({ ...form, ...change });
  const save = async (event: Event) => {
    event.preventDefault();
    if (taken.some((user) => String(user.name) === String(target))) {
      return setProblem("A user with that name already exists.");
    }
    if (rules.some((rule) => rule.includes(UNREADABLE))) {
      return setProblem(
        "These rules contain binary data. Edit them on the command line.",
      );
    }
    try {
      await session.call("ACL", "SETUSER", target, ...rules);
      onSaved(target);
    } catch (error) {
      setProblem((error as Error).message);
    }
  };
  return (
    <form class="user-form" onSubmit={save} ref={element}>
      {name === undefined && (
        <Field title="Name">
          <input
            class="mono"
            value={typedName}
            onInput={(event) => setTypedName(event.currentTarget.value)}
            autocomplete="off"
            autocapitalize="none"
            spellcheck={false}
            required
          />
        </Field>
      )}
      <label>
        <input
          type="checkbox"
          checked={form.isOn}
          onChange={() => set({ isOn: !form.isOn })}
        />{" "}
        Enabled
      </label>
      <PasswordFields
        session={session}
        form={form}
        isNew={name === undefined}
        onChange={set}
      />
      <RightsFields form={form} onChange={set} />
      <div class="user-preview">
        <span class="soft">
          {rules.length === 0 ? "No changes." : "Command to be sent:"}
        </span>
        {rules.length > 0 && (
          <pre>ACL SETUSER {showInLine(target) || "…"} {withoutSecrets(rules)}</pre>
        )}
      </div>
      {name !== undefined && session.user === showInLine(name) && (
        <p class="warn">
          You are logged in as this user: be careful not to remove your own
          permissions.
        </p>
      )}
      {problem && <p class="bad" role="alert">{problem}</p>}
      <div class="toolbar">
        <button type="submit" class="primary" disabled={rules.length === 0}>
          {name === undefined ? "Add user" : "Save user"}
        </button>
        <button type="button" onClick={onCancel}>Cancel</button>
      </div>
    </form>
  );
}

function Field({ title, hint, children }: {
  title: string;
  hint?: ComponentChildren;
  children: ComponentChildren;
}) {
  return (
    <label class="taps-field">
      <span>{title} {hint && <span class="soft">{hint}</span>}</span>
      {children}
    </label>
  );
}

function PasswordFields({ session, form, isNew, onChange }: {
  session: Session;
  form: UserForm;
  isNew: boolean;
  onChange: (change: Partial<UserForm>) => void;
}) {
  const [isShown, setIsShown] = useState(false);
  const choices = Object.keys(PASSWORD_CHOICES) as PasswordChoice[];
  const generate = async () => {
    const password = String(await session.call("ACL", "GENPASS", 128));
    onChange({ password });
    setIsShown(true);
  };
  const needsText = ["replace", "add"].includes(form.passwordChoice);
  const field = {
    class: "mono taps-name",
    "aria-label": "New password",
    placeholder: "New password",
    value: form.password,
    onInput: (event: Event) =>
      onChange({ password: (event.currentTarget as HTMLInputElement).value }),
    autocomplete: "new-password" as const,
    required: true,
  };
  return (
    <>
      <Field title="Password">
        <select
          value={form.passwordChoice}
          onChange={(event) =>
            onChange({
              passwordChoice: event.currentTarget.value as PasswordChoice,
            })}
        >
          {choices.filter((each) =>
            !isNew || ["replace", "none"].includes(each)
          )
            .map((each) => (
              <option key={each} value={each}>
                {isNew && each === "replace"
                  ? "Require a password"
                  : PASSWORD_CHOICES[each]}
              </option>
            ))}
        </select>
      </Field>
      {needsText && (
        <div class="toolbar">
          {isShown
            ? <input {...field} type="text" />
            : <input {...field} type="password" />}
          <button type="button" onClick={generate}>Generate</button>
        </div>
      )}
    </>
  );
}

function RightsFields({ form, onChange }: {
  form: UserForm;
  onChange: (change: Partial<UserForm>) => void;
}) {
  const preset = Object.entries(COMMAND_PRESETS)
    .find(([, rules]) => rules === form.commands)?.[0] ?? "";
  const text = (field: "commands" | "keys" | "channels") => ({
    class: "mono",
    value: form[field],
    spellcheck: false,
    autocapitalize: "none" as const,
    onInput: (event: Event) =>
      onChange({ [field]: (event.currentTarget as HTMLInputElement).value }),
  });
  return (
    <>
      <Field title="Commands">
        <select
          value={preset}
          onChange={(event) => {
            const rules = COMMAND_PRESETS[event.currentTarget.value];
            if (rules !== undefined) onChange({ commands: rules });
          }}
        >
          {Object.keys(COMMAND_PRESETS).map((each) => (
            <option key={each} value={each}>{each}</option>
          ))}
          <option value="">Custom rules</option>
        </select>
      </Field>
      <input {...text("commands")} aria-label="Command rules" />
      <Field
        title="Keys"
        hint="patterns; prefix one with %R~ for read-only access"
      >
        <input {...text("keys")} placeholder="none" />
      </Field>
      <Field title="Channels" hint="patterns">
        <input {...text("channels")} placeholder="none" />
      </Field>
      <Field
        title="Selectors"
        hint="one per line, each with its own commands and keys"
      >
        <textarea
          rows={2}
          spellcheck={false}
          placeholder="+get ~public:*"
          value={form.selectors}
          onInput={(event) =>
            onChange({ selectors: event.currentTarget.value })}
        />
      </Field>
    </>
  );
}
