import assert from "node:assert/strict";
import { test } from "node:test";

import { splitLinks } from "../src/shared/prose.js";

test("web and e-mail addresses become links, without the punctuation around them", () => {
  for (const [text, ...links] of [
    [
      "See https://a.example/b?c=1&d=2#e, or www.bühne.example!",
      "https://a.example/b?c=1&d=2#e",
      "https://www.bühne.example",
    ],
    [
      "(http://a.example/Faust_(Oper)). „https://b.example/@us“",
      "http://a.example/Faust_(Oper)",
      "https://b.example/@us",
    ],
    [
      'Ask box.office@a.example. <a href="https://a.example"onclick=x>',
      "mailto:box.office@a.example",
      "https://a.example",
    ],
    ["javascript:alert(1) data:text/html,x ftp://a.example https://. www... doors@19.30"],
  ]) {
    const pieces = splitLinks(text);
    assert.deepEqual(
      [pieces.map((piece) => piece.text).join(""), ...pieces.flatMap(({ href }) => href ?? [])],
      [text, ...links],
    );
  }
});
