/** The errors of a machine's files. */

/** Text of a configuration that no node can start with; the message says why. */
export class ConfigurationError extends Error {
  override readonly name = "ConfigurationError";
}

/** Folder that cannot be used as it was asked to; the message says why. */
export class FolderError extends Error {
  override readonly name = "FolderError";
}

/** The cluster no longer has this machine, so starting it again is pointless. */
export class RemovedError extends FolderError {
  /** It tells a service manager so. */
  static readonly EXIT_CODE = 3;
}

/** Another process is editing the folder, which takes a moment. */
export class FolderBusyError extends FolderError {}
