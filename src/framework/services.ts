/**
 * The services of the server that commands run in, by subject in the folder of the same
 * name. The server implements them; the framework never imports it.
 */

import type { Call } from "./call.ts";
import type * as all from "./services/all.ts";
import type * as changes from "./services/changes.ts";
import type * as environment from "./services/environment.ts";
import type * as execution from "./services/execution.ts";
import type * as roles from "./services/roles.ts";
import type * as storage from "./services/storage.ts";

export type * from "./services/changes.ts";
export type * from "./services/clients.ts";
export type * from "./services/hot_keys.ts";
export type * from "./services/messages.ts";
export type * from "./services/observers.ts";
export type * from "./services/process.ts";
export type * from "./services/roles.ts";
export type { KeyFilter, StoredKeys } from "./services/storage.ts";

/** Everything that a command, or a part of the server, may use. */
export type Services = all.Services<Call>;
export type Environment = environment.Environment<Call>;
export type ServerEvents = all.ServerEvents<Call>;
export type Blocking = changes.Blocking<Call>;
export type Executor = execution.Executor<Call>;
export type Replicator = roles.Replicator<Call>;
export type Sharding = roles.Sharding<Call>;
export type Engine = storage.Engine<Call>;
