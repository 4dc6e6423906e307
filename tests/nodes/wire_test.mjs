// Tests of adapters/js/wire.mjs. node_examples.sh runs them beside a copy of that file.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

import { Host, dump, serve } from "./wire.mjs";

class Plain {
  constructor(value) {
    this.value = value;
  }
}

// Debian's eslint cannot parse a private field.
const Secretive = new Function("return class Secretive { #term = 0; bump() { this.#term++; } }")();

const withExtra = (value, extra) => Object.assign(value, { extra });

// Each makes a new value, which differs for 0 and 1.
const MAKERS = {
  "member": (k) => new Plain(k),
  "member that is not enumerable": (k) => Object.defineProperty({}, "hidden", { value: k }),
  "member with a symbol": (k) => ({ [Symbol("key")]: k, [Symbol("key")]: 0 }),
  "member named __proto__": (k) => JSON.parse(`{"__proto__": ${k}}`),
  "member named like a mark": (k) => [new Plain(0), { "(class)": "Plain", value: 0 }][k],
  "member of an array": (k) => withExtra([], k),
  "member of a Map": (k) => withExtra(new Map(), k),
  "member of a function": (k) => withExtra(() => 0, k),
  "key of a Map": (k) => new Map([[{ k }, 0]]),
  "value of a Map": (k) => new Map([[0, k]]),
  "element of a Set": (k) => new Set([k]),
  "array or Set": (k) => [[1], new Set([1])][k],
  "length of an empty array": (k) => new Array(k),
  "null or undefined": (k) => [[null], [undefined]][k],
  "null or NaN": (k) => [null, NaN][k],
  "sign of zero": (k) => [0, -0][k],
  "wide integer": (k) => 2n ** 70n + BigInt(k),
  "number or BigInt": (k) => [1, 1n][k],
  "function": (k) => [() => 1, () => 2][k],
  "Buffer": (k) => Buffer.from([k]),
  "DataView": (k) => new DataView(Uint8Array.of(k).buffer),
  "Date": (k) => new Date(k),
  "RegExp": (k) => new RegExp(`${k}`),
  "Error": (k) => new Error(`${k}`),
};

const textOf = (value, ...leaveOut) => JSON.stringify(dump(value, ...leaveOut));

class Node {
  constructor(host) {
    if (host.settings.is_broken) throw new Error("no disk");
    this.host = host;
    this.clock = 0;
    this.core = new (class extends Secretive {})();
    this.waiting = new WeakMap();
    this.onTimer = () => this.clock++;
  }

  async input(name) {
    await Promise.resolve();
    if (name === "hide") this.surplus = Promise.resolve();
    if (name === "send") this.host.send("n1", { large: 2 ** 60, wide: 2n ** 64n });
    if (name === "store") this.host.store({ votes: new Set() });
    if (name === "wait") await new Promise(() => {});
  }

  report() {
    return { state: dump(this, "clock") };
  }
}

/** Says hello, starts n1, and gives it the inputs. Returns the answers as text. */
function talk(inputs, settings = {}) {
  const requests = [{ type: "hello", nodes: ["n1"], settings }, { type: "start", node: "n1" },
    ...inputs.map((name) => ({ type: "input", name }))];
  const input = requests.map((one) => `${JSON.stringify(one)}\n`).join("");
  const options = { input, encoding: "utf8", stdio: "pipe" };
  return execFileSync(process.execPath, [process.argv[1], "serve"], options).trim().split("\n");
}

function testDump() {
  test("dump tells values apart", () => {
    for (const [name, maker] of Object.entries(MAKERS)) {
      assert.equal(textOf(maker(0)), textOf(maker(0)), name);
      assert.notEqual(textOf(maker(0)), textOf(maker(1)), name);
    }
  });
  test("dump ignores the order of keys, Maps and Sets", () => {
    const pairs = [["a", 1], ["b", 2]];
    for (const make of [Object.fromEntries, (all) => new Map(all), (all) => new Set(all)]) {
      assert.equal(textOf(make(pairs)), textOf(make([...pairs].reverse())));
    }
  });
  test("dump skips the host and what is left out, at any depth", () => {
    const make = (k) => [new Set([new Plain(k)]), new Host("n1", [], {}, k)];
    assert.equal(textOf(make(0), "value"), textOf(make(1), "value"));
  });
  test("dump ends cycles, and calls no getter", () => {
    const node = { get next() { return assert.fail("the getter was called"); } };
    node.all = new Map([[node, [node]]]);
    assert.equal(textOf(node).match(/\(cycle\)/g).length, 2);
  });
}

function testServe() {
  test("hello names what dump cannot read, and a bound names what comes later", () => {
    const [hello, started, hidden] = talk(["hide"]).map((line) => JSON.parse(line));
    for (const part of ["closures", "(clock)", "(Secretive.#term)", "(WeakMap in waiting)",
      "(onTimer)"]) {
      assert.ok(hello.assumes.join().includes(part), part);
    }
    assert.equal(started.bound, undefined);
    assert.match(hidden.bound, /Promise in surplus/);
  });
  test("a step ends when no promise can go on", () => {
    const [, , sent, waiting] = talk(["send", "wait"]);
    assert.ok(sent.includes('{"large":1.152921504606847e+18,"wide":18446744073709551616}'), sent);
    assert.deepEqual(JSON.parse(waiting).send, []);
  });
  test("a rejected promise is a panic of its own step", () => {
    const [, , failed, next] = talk(["store", "nothing"]).map((line) => JSON.parse(line));
    assert.match(failed.panic, /JSON has no Map or Set/);
    assert.equal(next.panic, undefined);
  });
  test("a start that fails does not spoil hello", () => {
    assert.deepEqual(talk([], { is_broken: true }),
      ['{"version":1,"name":"test","assumes":[]}', '{"panic":"Error: no disk"}']);
  });
}

if (process.argv[2] === "serve") {
  serve({ name: "test", start: (host) => new Node(host) });
} else {
  testDump();
  testServe();
}
