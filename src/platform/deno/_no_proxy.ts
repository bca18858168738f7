/**
 * Deno's HTTP clients take a proxy from `HTTP_PROXY` and related variables when they are
 * created, and no option turns that off.
 */

/** `*` matches host names only. */
const ALL_HOSTS = "*,0.0.0.0/0,::/0";

/**
 * Runs `create` with `NO_PROXY` covering all hosts, and restores the variable for other
 * clients, such as Deno's exporter of traces. The launcher grants the permission for it.
 */
export function withoutProxy<Client>(create: () => Client): Client {
  const variable = "NO_PROXY";
  const { state } = Deno.permissions.querySync({ name: "env", variable });
  if (state !== "granted") return create();
  const before = Deno.env.get(variable);
  Deno.env.set(variable, ALL_HOSTS);
  try {
    return create();
  } finally {
    if (before === undefined) Deno.env.delete(variable);
    else Deno.env.set(variable, before);
  }
}
