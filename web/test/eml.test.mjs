import assert from "node:assert/strict";
import { test } from "node:test";

import { parse } from "../tour/eml.js";

test("the tour's inbox reads each encoding of a subject and a text", () => {
  const bodies = {
    "8bit": "Grüße",
    base64: "R3LDvMOf\r\nZQ==",
    "quoted-printable": "Gr=C3=BC=\r\n=C3=9Fe",
  };
  for (const [encoding, body] of Object.entries(bodies)) {
    const lines = [
      "To: ada@example.com",
      "Subject: Tickets =?utf-8?b?ZsO8?=",
      " =?utf-8?b?cg==?= Faust",
      "",
      "--x_1-",
      "Content-Type: text/plain; charset=utf-8",
      `Content-Transfer-Encoding: ${encoding}`,
      "",
      body,
      "--x_1---",
    ];
    assert.deepEqual(parse(lines.join("\r\n")), {
      to: "ada@example.com",
      subject: "Tickets für Faust",
      text: "Grüße",
    });
  }
});
