// The JavaScript node of same_words_test.py. Each word of an input names a function of the library.

import { serve } from "./wire.mjs";

/** @param {import("./wire.mjs").Host} host */
function start(host) {
  /** @type {{[word: string]: (n: number) => void}} */
  const words = {
    send: () => host.send("n2", { type: "Ping" }),
    store: () => host.store(host.load() + 1),
    crash_point: () => host.crashPoint(),
    bound: () => host.bound("cut"),
    place: () => host.noteAt("here", "node.txt", 7),
    choose: (n) => host.store(host.load() * 10 + host.choose(n)),
    log: () => host.log("logged", 1),
    print: () => console.log("printed"),
  };
  return {
    input(script) {
      for (const [word, argument] of script.split(" ").map((one) => one.split("="))) {
        (words[word] || (() => host.note(word)))(Number(argument));
      }
    },
    deliver(src, body) {
      host.send(src, body);
      host.store(body);
    },
    report: () => ({}),
  };
}

serve({ name: "scripted", assumes: ["no send fails"], hides: ["id"], start });
