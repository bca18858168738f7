// The program of the single executable: a tool if the first argument names one, or else
// the server. bundle/build_executable.ts puts it beside the bundle.

const [name, ...args] = Deno.args;

/** A configuration file may have the name of a tool. */
function isFile(path) {
  try {
    return Deno.statSync(path).isFile;
  } catch {
    return false;
  }
}

if (["backup", "check", "cluster", "follow"].includes(name) && !isFile(name)) {
  Deno.permissions.revokeSync({ name: "ffi" });
  await (await import("./tools.mjs")).runTool(name, args);
} else {
  Deno.permissions.revokeSync({ name: "run" });
  await import("./main.mjs");
}
