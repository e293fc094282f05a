// Small DOM helpers for the documentation, which is drawn once.

/**
 * Creates an element. `on*` properties become event listeners. `dataset`, `style` and `value` set
 * the property of that name. Everything else becomes an attribute; `true` sets an empty one,
 * `false` and `null` none.
 * @param {string} tag
 * @param {Record<string, any> | null} [props]
 * @param {...any} children nodes, texts, empty values, or lists of these
 * @returns {any}
 */
export function h(tag, props, ...children) {
  const node = document.createElement(tag);
  for (const [name, value] of Object.entries(props ?? {})) {
    if (value === undefined || value === null || value === false) continue;
    if (name.startsWith("on")) node.addEventListener(name.slice(2), value);
    else if (name === "dataset") Object.assign(node.dataset, value);
    else if (name === "style") Object.assign(node.style, value);
    else if (name === "value") /** @type {any} */ (node).value = value;
    else node.setAttribute(name, value === true ? "" : String(value));
  }
  append(node, children);
  return node;
}

/**
 * Appends children, skipping empty ones.
 * @param {Element} node
 * @param {any[]} children
 */
function append(node, children) {
  for (const child of children.flat(Infinity)) {
    if (child === null || child === undefined || child === false) continue;
    node.append(child instanceof Node ? child : String(child));
  }
}

/**
 * Replaces the content of a node.
 * @param {Element} node
 * @param {...any} children nodes, texts, empty values, or lists of these
 */
export function fill(node, ...children) {
  node.replaceChildren();
  append(node, children);
}

let announceTimer = 0;

/**
 * Announces a text to screen readers without interrupting them.
 * @param {string} text
 */
export function announce(text) {
  const region = document.getElementById("announcer");
  if (!region) return;
  region.textContent = "";
  clearTimeout(announceTimer);
  announceTimer = setTimeout(() => (region.textContent = text), 50);
}
