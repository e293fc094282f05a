// A new `boxoffice dev`. By default it is empty, for tests that begin where a new organiser does.
// It sets the variables that cluster.mjs reads.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";

/** The first admin of an empty cluster. */
export const ADMIN = { email: "admin@example.com", password: "plum violin harbour" };

/** Returns what `dev` prints when it is ready, `stop`, `control` and `providerSums`. */
export async function startDev(
  staff = { email: "", password: "" },
  { environment = {}, hasDemo = false } = {},
) {
  const folder = await mkdtemp(join(tmpdir(), "boxoffice-console-"));
  const data = join(folder, "data");
  const child = spawn(
    process.env.BOXOFFICE,
    ["dev", ...(hasDemo ? [] : ["--empty"]), "--port", "0", "--data-dir", data],
    { stdio: ["ignore", "pipe", "inherit"], env: { ...process.env, ...environment } },
  );
  const exited = once(child, "exit");
  process.on("exit", () => child.kill("SIGINT"));
  const [line] = await Promise.race([once(createInterface(child.stdout), "line"), exited]);
  if (typeof line !== "string") throw new Error(`boxoffice dev ended with ${line}`);
  const ready = JSON.parse(line);
  Object.assign(process.env, {
    BASE_URL: new URL(ready.web).origin,
    SANDBOX_URL: ready.provider.url,
    MAIL_DIR: join(data, "mail"),
    STAFF_EMAIL: staff.email,
    STAFF_PASSWORD: staff.password,
  });
  const stop = async () => {
    child.kill("SIGINT");
    await exited;
    await rm(folder, { recursive: true, force: true });
  };
  /** Sets a fault, a balance or a dispute at the sandbox provider. */
  const control = (what, body) =>
    askProvider(ready.provider, what, { method: "POST", body: JSON.stringify(body) });
  return { ...ready, stop, control, providerSums: () => providerSums(ready.provider) };
}

/** The same, for a test that makes its events through the API. */
export async function startDevWithAdmin() {
  const dev = await startDev(ADMIN);
  const { call } = await import("./cluster.mjs");
  const token = dev.claim.split("/").pop();
  await call("POST", "/admin/claim", { body: { token, name: "Grace Hopper", ...ADMIN } });
  return dev;
}

async function askProvider({ url, key_file: keyFile }, what, options = {}) {
  const headers = { Authorization: `Bearer ${(await readFile(keyFile, "utf8")).trim()}` };
  const response = await fetch(`${url}/sandbox/${what}`, { headers, ...options });
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}

/** What the sandbox provider has captured and refunded in all, in minor units. */
async function providerSums(provider) {
  const lines = (await askProvider(provider, "ledger")).trim().split("\n");
  const sum = (name) => lines.reduce((total, line) => total + JSON.parse(line)[name], 0);
  return { captured: sum("captured"), refunded: sum("refunded") };
}
