/** What a database has besides its data. Every member keeps a copy, since any may be the successor. */

/** The latest scripts are kept, up to so many bytes. A client loads the others again. */
const SCRIPTS_BYTES_MAX = 8 * 1024 * 1024;
const SCRIPT_OVERHEAD_BYTES = 4096;

/** Names and values of options, as CONFIG SET takes them. */
export type OptionTexts = Readonly<Record<string, string>>;

/** Texts are byte strings, except `options`. */
export interface Settings {
  /** The same for all owners that have inherited from each other. */
  readonly lineage: string;
  /** The `config` of the first owner's `open()`, as JSON. */
  readonly options: string;
  /** The options that were set later. */
  readonly changedOptions: OptionTexts;
  /** The lines of an ACL file; undefined until a server has started. */
  readonly users?: readonly string[];
  readonly scripts: readonly string[];
  /** The sum of all advances of the clock. */
  readonly aheadMs: number;
  /** The sessions that subscribe to something. A successor waits for their members. */
  readonly subscribers: readonly string[];
}

export interface SettingsChange extends Partial<Settings> {
  readonly newScript?: string;
}

export function firstSettings(lineage: string, options: string): Settings {
  return {
    lineage,
    options,
    changedOptions: {},
    scripts: [],
    aheadMs: 0,
    subscribers: [],
  };
}

export function changedSettings(
  settings: Settings,
  { newScript, ...change }: SettingsChange,
): Settings {
  if (newScript === undefined) return { ...settings, ...change };
  const scripts = [...settings.scripts, newScript];
  let bytes = 0;
  const lastDropped = scripts.findLastIndex(({ length }) =>
    (bytes += length + SCRIPT_OVERHEAD_BYTES) > SCRIPTS_BYTES_MAX
  );
  return { ...settings, ...change, scripts: scripts.slice(lastDropped + 1) };
}
