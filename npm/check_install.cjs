// In a global install from a Git URL, npm links to its temporary clone and then deletes
// the clone, unless --install-links is set. It reports success, so refuse beforehand.
const { basename } = require("node:path");
const { cwd, env, exit } = require("node:process");

const isGlobal = env.npm_config_global === "true";
const isTemporaryClone = basename(cwd()).startsWith("git-clone");
if (isGlobal && isTemporaryClone && env.npm_config_install_links !== "true") {
  console.error("To install AiKv globally from Git, add --install-links.");
  exit(1);
}
