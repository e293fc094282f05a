// Prettier, with the width of rustfmt and two exceptions.

import { builders, utils } from "prettier/doc";
import * as babel from "prettier/plugins/babel";
import * as scripts from "prettier/plugins/estree";
import * as styles from "prettier/plugins/postcss";

/** htm's markup stays as it was written, also inside `${...}`. */
const estree = {
  ...scripts.printers.estree,
  embed: undefined,
  hasPrettierIgnore(path) {
    if (path.node.tag?.name === "html") path.node.quasi.prettierIgnore = true;
    return scripts.printers.estree.hasPrettierIgnore(path);
  },
  print(path, ...rest) {
    const printed = scripts.printers.estree.print(path, ...rest);
    // Otherwise, all lines of the markup count as one, and the code before it is broken up.
    return path.node.tag?.name === "html" ? utils.replaceEndOfLine(printed) : printed;
  },
};

/**
 * A CSS rule that fits on one line stays on one line. Otherwise, the style sheets would
 * be four times as long.
 */
const postcss = {
  ...styles.printers.postcss,
  print(path, ...rest) {
    const printed = styles.printers.postcss.print(path, ...rest);
    if (path.node.type !== "css-rule") return printed;
    return builders.group(
      utils.mapDoc(printed, (part) =>
        part.type === "break-parent" ? "" : part.hard ? builders.line : part,
      ),
    );
  },
};

export default {
  printWidth: 100,
  objectWrap: "collapse",
  plugins: [{ parsers: { ...babel.parsers, ...styles.parsers }, printers: { estree, postcss } }],
};
