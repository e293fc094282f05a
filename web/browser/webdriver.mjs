// WebKitGTK on a virtual screen, driven by plain WebDriver.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { BASE_URL, eventually, TIMEOUT } from "./cluster.mjs";

/** The page is still changing. The command had no effect, and can be repeated. */
const NOT_YET =
  /^(no such element|stale element reference|element not interactable|element click intercepted)/;

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = Object(server.address());
  await once(server.close(), "close");
  return port;
}

/** Sends a command: a POST if it has a body. */
async function send(url, body, method = body ? "POST" : "GET") {
  const signal = AbortSignal.timeout(TIMEOUT);
  const response = await fetch(url, { method, body: JSON.stringify(body), signal });
  const { value } = await response.json();
  if (!response.ok) throw new Error(`${value.error}: ${value.message} (${url})`);
  return value;
}

/** Returns the URL of a new session. Its processes end with the test. */
async function startSession(test) {
  const home = await mkdtemp(join(tmpdir(), "boxoffice-webkit-"));
  const port = await freePort();
  const env = {
    PATH: process.env.PATH,
    HOME: home,
    TMPDIR: home,
    LANG: "C.UTF-8",
    NO_AT_BRIDGE: "1",
    // Containers have neither user namespaces nor a GPU.
    WEBKIT_DISABLE_SANDBOX_THIS_IS_DANGEROUS: "1",
    WEBKIT_DISABLE_COMPOSITING_MODE: "1",
  };
  const command = ["--auto-servernum", "dbus-run-session", "WebKitWebDriver", `--port=${port}`];
  const driver = spawn("xvfb-run", command, {
    env,
    detached: true,
    stdio: ["ignore", "ignore", "pipe"],
  });
  let log = "";
  driver.stderr.on("data", (text) => (log += text));
  const closed = once(driver, "close");
  test.after(async () => {
    if (driver.exitCode === null) process.kill(-driver.pid);
    await closed;
    await rm(home, { recursive: true, force: true, maxRetries: 5 });
  });
  const url = `http://127.0.0.1:${port}`;
  await eventually("the driver", () => {
    if (driver.exitCode !== null) throw new Error(`the driver has ended: ${log}`);
    return send(`${url}/status`).catch(() => null);
  });
  const { sessionId } = await send(`${url}/session`, { capabilities: {} });
  return `${url}/session/${sessionId}`;
}

/** Opens a narrow window. Its methods wait for the element that a selector names. */
export async function openWebKit(test) {
  // Another process may take the port or the screen's number first.
  const session = await startSession(test).catch(() => startSession(test));
  const onElement = (selector, command, body) =>
    eventually(`${command} of ${selector}`, async () => {
      try {
        const found = await send(`${session}/element`, { using: "css selector", value: selector });
        return (
          (await send(`${session}/element/${Object.values(found)[0]}/${command}`, body)) ?? true
        );
      } catch (error) {
        if (!NOT_YET.test(error.message)) throw error;
      }
    });
  /** Runs a function in the page. */
  const evaluate = (run, ...args) =>
    send(`${session}/execute/sync`, { script: `return (${run})(...arguments)`, args });
  await send(`${session}/window/rect`, { width: 450, height: 850 });
  return {
    evaluate,
    goto: (path) => send(`${session}/url`, { url: BASE_URL + path }),
    waitForPath: (start) =>
      eventually(start, async () => (await send(`${session}/url`)).startsWith(BASE_URL + start)),
    // In one step: a pointer would miss an element that moves while the page loads.
    click: (selector) =>
      eventually(selector, () =>
        evaluate((wanted) => {
          const node = document.querySelector(`${wanted}:not(:disabled, [aria-disabled=true])`);
          if (node instanceof HTMLElement) node.click();
          return node !== null;
        }, selector),
      ),
    type: async (selector, text) => {
      await onElement(selector, "value", { text });
      await eventually(text, async () => (await onElement(selector, "property/value")) === text);
    },
    rect: (selector) => onElement(selector, "rect"),
    sees: (text) =>
      eventually(text, async () =>
        (await evaluate(() => document.body?.innerText))?.includes(text),
      ),
    screenshot: async () => Buffer.from(await send(`${session}/screenshot`), "base64"),
  };
}
