// What the browser tests add to a page.

interface Window {
  axe: typeof import("axe-core");
  inputs: Set<EventTarget>;
}
