// The waiting page's hashes, and its check of the draw.

import assert from "node:assert/strict";
import { createHash, createHmac } from "node:crypto";
import { test } from "node:test";

import { fault, positionOf } from "../src/wait/draw.js";
import { hmac, isSolved, sha256 } from "../src/shared/sha256.js";
import "./support/english.mjs";

const hex = (bytes) => Buffer.from(bytes).toString("hex");
const hash = (...parts) =>
  createHash("sha256")
    .update(Buffer.concat(parts.map((part) => Buffer.from(part))))
    .digest();

test("hashes are those of the standard", () => {
  for (const length of [0, 1, 55, 56, 63, 64, 119, 120, 1000]) {
    const message = Array.from({ length }, (_, at) => (at * 7) & 255);
    assert.equal(hex(sha256(message)), hex(hash(message)), `${length} bytes`);
  }
  const key = Array(32).fill(9);
  assert.equal(
    hex(hmac(key, [1, 2])),
    createHmac("sha256", Buffer.from(key))
      .update(Buffer.from([1, 2]))
      .digest("hex"),
  );
});

/** The Merkle tree of RFC 9162, and the path from a leaf to its root. */
const root = (leaves) => {
  if (leaves.length === 1) return leaves[0];
  const half = 2 ** Math.ceil(Math.log2(leaves.length) - 1);
  return hash([1], root(leaves.slice(0, half)), root(leaves.slice(half)));
};
const pathTo = (leaves, at) => {
  if (leaves.length === 1) return [];
  const half = 2 ** Math.ceil(Math.log2(leaves.length) - 1);
  const left = leaves.slice(0, half);
  const right = leaves.slice(half);
  return at < half
    ? [...pathTo(left, at), hex(root(right))]
    : [...pathTo(right, at - half), hex(root(left))];
};

/** The draw among the people 0, 1, 2 ..., as in `docs/queue.md`. */
function drawOf(early, beacon) {
  const people = Array.from({ length: early }, (_, number) =>
    number.toString(16).padStart(32, "0"),
  );
  const leaves = people.map((person) => hash([0], Buffer.from(person, "hex")));
  const secret = Buffer.alloc(32, 7);
  const size = Buffer.alloc(8);
  size.writeBigUInt64BE(BigInt(early));
  const seed = hash(secret, root(leaves), size, beacon ?? "");
  const terms = {
    closing: { early, root: hex(root(leaves)) },
    draw: { secret: hex(secret), beacon_value: beacon, seed: hex(seed) },
  };
  return { people, leaves, terms, promised: hex(hash(secret)) };
}

test("a position is the one that everyone can recompute", () => {
  const { people, terms } = drawOf(5);
  assert.equal(positionOf({ number: 1, person: people[1] }, terms), "203bbf5cd8f94449");
  assert.equal(
    positionOf({ number: 7, person: people[1] }, terms),
    "8000000000000002",
    "behind the draw, in order of arrival",
  );
  assert.equal(
    positionOf({ number: 1, person: people[1], position: "0000000000000000" }, terms),
    "0000000000000000",
  );
  assert.equal(positionOf({ number: 1, person: people[1] }, { closing: terms.closing }), undefined);
  assert.equal(positionOf({ number: 1, person: people[1] }, {}), undefined);
});

test("a browser checks the draw for its person", () => {
  for (const early of [1, 2, 3, 5, 6, 7, 8, 11]) {
    const { people, leaves, terms, promised } = drawOf(early, early % 2 ? "0123abcd" : undefined);
    for (const [number, person] of people.entries()) {
      const proof = { path: pathTo(leaves, number) };
      assert.equal(fault({ number, person }, terms, proof, promised), "", `${number} of ${early}`);
      assert.match(fault({ number, person }, terms, proof, hex(hash("x"))), /secret/);
      assert.match(
        fault(
          { number, person: people[number + 1] ?? hex(hash("x")).slice(32) },
          terms,
          proof,
          promised,
        ),
        /not in the list/,
      );
      assert.match(
        fault(
          { number, person },
          { ...terms, draw: { ...terms.draw, seed: hex(hash("x")) } },
          proof,
          promised,
        ),
        /not computed/,
      );
      if (early > 1)
        assert.match(
          fault({ number, person }, terms, { path: proof.path.slice(1) }, promised),
          /not in the list/,
        );
    }
  }
});

test("a proof of work is the same as for the nodes", () => {
  assert.ok(isSolved("evt_00000000000000000000000007:500000:1000000000001478362"));
  assert.ok(!isSolved("evt_00000000000000000000000007:500000:1000000000001478363"));
});
