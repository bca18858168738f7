/** Paths as text; the files themselves are reached through `Files`. */

/** A drive, as in `C:\data` and `C:/data`, or a share, as in `\\host\data`. */
const WINDOWS_ROOT = /^([a-z]:[\\/]|\\\\)/i;

export function isWindowsPath(path: string): boolean {
  return WINDOWS_ROOT.test(path);
}

/** Whether a path begins at a root, on the system that has this current directory. */
export function isAbsolute(path: string, currentDirectory: string): boolean {
  return path.startsWith("/") ||
    isWindowsPath(currentDirectory) && isWindowsPath(path);
}

/** The directory that holds a file, `.` for a name without one. */
export function directoryOf(path: string): string {
  const slashed = isWindowsPath(path) ? path.replaceAll("\\", "/") : path;
  const end = slashed.lastIndexOf("/");
  if (end === 2 && isWindowsPath(path)) return path.slice(0, 3);
  return end < 0 ? "." : path.slice(0, end) || "/";
}
