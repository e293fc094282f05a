// Import this to give the modules under test their English texts.

import { readdirSync, readFileSync } from "node:fs";

import { addTexts } from "../../src/shared/texts.js";

const folder = new URL("../../src/texts/en/", import.meta.url);
for (const name of readdirSync(folder))
  if (name !== "mail.ftl") addTexts(readFileSync(new URL(name, folder), "utf8"));
