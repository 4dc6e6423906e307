// Scrutineer's wire for JavaScript: the loop of requests, and a dump of objects.
// Import this file before any module that prints. It imports nothing, so that it also works as the
// first part of a script, whether Node.js takes that script for a module or not.

/** @typedef {{[name: string]: any}} Json */

/**
 * One running node. It must not read a clock or random numbers, start timers or do I/O. A step ends
 * when no promise can go on, so its methods may be async.
 * @typedef {object} Adapter
 * @property {(name: string) => unknown} input One of the inputs of the last report happens.
 * @property {(src: string, body: Json) => unknown} deliver A message arrives.
 * @property {() => Report} report Must change nothing: replays skip it.
 */

/**
 * @typedef {object} Report
 * @property {unknown} [state] Tells this local state from all others.
 * @property {Json} [view] What properties and traces see.
 * @property {string[]} [inputs] What can happen now without a message.
 */

/**
 * @typedef {object} Program
 * @property {string} name
 * @property {(host: Host) => Adapter} start Makes a node from the host's disk.
 * @property {string} [sentence] What is checked.
 * @property {Json} [settings] For --set NAME=VALUE: {pre_vote: {default: false}}.
 * @property {Json} [usual] Defaults for Scrutineer's settings.
 * @property {string[]} [assumes] What the adapter leaves out: "no send fails".
 * @property {string[]} [hides] Members of bodies that traces do not show.
 */

// From here on, whatever the node or its libraries print goes to standard error.
const wireWrite = process.stdout.write.bind(process.stdout);
process.stdout.write = process.stderr.write.bind(process.stderr);

const WIRE_CRASH_POINTS_MAX = 15;

/** What the current request has brought about. */
class WireStep {
  /**
   * @param {boolean} isReplay
   * @param {number} choice The other way that the request asks for, or 0.
   */
  constructor(isReplay, choice) {
    this.isReplay = isReplay;
    this.hasStored = false;
    this.choice = choice;
    this.choices = 0; // how many other ways there are so far
    /** @type {string[]} Messages and crash points are JSON text: the node may change an object. */
    this.sent = [];
    /** @type {string[]} */
    this.crashPoints = [];
    /** @type {Set<string>} */
    this.bounds = new Set();
    /** @type {string[]} */
    this.notes = [];
    /** @type {{text: string, file: string, line: number}[]} */
    this.places = [];
    /** @type {Set<string>} What dump has missed: an assumption, a newline, and a name or "". */
    this.gaps = new Set();
    /** @type {unknown[]} The causes of rejected promises that nothing has caught. */
    this.rejections = [];
  }
}

let wireStep = new WireStep(false, 0);

/** A node's network and disk. */
class Host {
  /**
   * @param {string} name This node: "n2".
   * @param {string[]} nodes All nodes, this one included.
   * @param {Json} settings The values of the program's settings.
   * @param {unknown} disk
   */
  constructor(name, nodes, settings, disk) {
    this.name = name;
    this.nodes = [...nodes];
    this.peers = nodes.filter((other) => other !== name);
    this.settings = settings;
    this.diskText = wireEncode(disk);
  }

  /**
   * Puts a copy of the body on the network. An integer arrives as a BigInt if a number cannot hold
   * it, and as a number otherwise. So read a member that may be large with BigInt(body.id).
   * @param {string} dest
   * @param {Json} body
   */
  send(dest, body) {
    if (!wireStep.isReplay) wireStep.sent.push(wireEncode({ dest, body }));
  }

  /**
   * Replaces the disk with a copy of the value. If the step has already sent or stored something, a
   * crash may come just before this write.
   * @param {unknown} value
   */
  store(value) {
    if (wireStep.hasStored || wireStep.sent.length > 0) {
      if (wireStep.crashPoints.length < WIRE_CRASH_POINTS_MAX) this.crashPoint();
      else this.bound(`a step has only its first ${WIRE_CRASH_POINTS_MAX} crash points`);
    }
    this.diskText = wireEncode(value);
    wireStep.hasStored = true;
  }

  /** @returns {any} A copy of what store wrote, or null if the disk is empty. */
  load() {
    return wireDecode(this.diskText);
  }

  /** Lets a crash come here, inside a step, with what has been sent and stored so far. */
  crashPoint() {
    wireStep.crashPoints.push(`{"sent":${wireStep.sent.length},"disk":${this.diskText}}`);
  }

  /**
   * Says that the adapter has cut something in this step. The report quotes it as a remark.
   * @param {string} text
   */
  bound(text) {
    wireStep.bounds.add(text);
  }

  /**
   * Gives a trace a text to show at this step, such as the timer that fired.
   * @param {string} text
   */
  note(text) {
    wireStep.notes.push(text);
  }

  /**
   * A note on a line of your code. A finding that blames this step shows that line's source.
   * @param {string} text
   * @param {string} file
   * @param {number} line
   */
  noteAt(text, file, line) {
    wireStep.places.push({ text, file, line });
  }

  /**
   * Returns a number from 0 to n-1, where 0 is the usual way. Scrutineer tries the other numbers
   * too, but for only one call in a step.
   * @param {number} n
   */
  choose(n) {
    if (!Number.isInteger(n) || n < 1) {
      throw new RangeError(`choose: n must be at least 1 and an integer, got ${n}`);
    }
    const way = wireStep.choice - wireStep.choices;
    wireStep.choices += n - 1;
    return way > 0 && way < n ? way : 0;
  }

  /**
   * Writes a line to standard error, which traces show. It saves the time in a replay.
   * @param {unknown[]} values
   */
  log(...values) {
    if (!wireStep.isReplay) console.error(...values);
  }
}

/**
 * JSON.stringify would refuse a BigInt, and would lose the contents of a Map or a Set in silence.
 * @param {any} value
 * @returns {string}
 */
function wireEncode(value) {
  if (typeof value === "bigint") return String(value);
  // With an exponent, a large number comes back as the same number and not as a BigInt.
  if (Number.isInteger(value) && !Number.isSafeInteger(value)) return value.toExponential();
  if (typeof value !== "object" || value === null) return JSON.stringify(value) || "null";
  if (typeof value.toJSON === "function") return wireEncode(value.toJSON());
  if (Array.isArray(value)) return `[${Array.from(value, wireEncode).join()}]`;
  if (value instanceof Map || value instanceof Set) {
    throw new TypeError("JSON has no Map or Set; convert it to an array, or use dump for a state");
  }
  const names = Object.keys(value).filter((name) => value[name] !== undefined);
  return `{${names.map((name) => `${JSON.stringify(name)}:${wireEncode(value[name])}`).join()}}`;
}

/**
 * JSON.parse would round an integer above 2^53, so each of them passes it as a marked string.
 * @param {string} text
 * @returns {any}
 */
function wireDecode(text) {
  const rounded = JSON.parse(text);
  if (!/\d{16}/.test(text)) return rounded;
  let mark = "BigInt:";
  for (const all = JSON.stringify(rounded); all.includes(mark); ) mark += ":";
  const marked = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${mark}${token}"` : token);
  return JSON.parse(marked, (_, value) =>
    typeof value === "string" && value.startsWith(mark) ? BigInt(value.slice(mark.length)) : value);
}

/**
 * @param {Iterable<string>} gaps
 * @returns {string[]} One sentence per assumption, with the names that it covers.
 */
function wireAssumptions(gaps) {
  /** @type {Map<string, string[]>} */
  const names = new Map();
  for (const gap of [...gaps].sort()) {
    const [assumption, name] = gap.split("\n");
    names.set(assumption, [...(names.get(assumption) || []), name].filter(Boolean));
  }
  return [...names].map(([text, some]) => text + (some.length > 0 ? ` (${some.join(", ")})` : ""));
}

class WireServer {
  /** @param {Program} program */
  constructor(program) {
    this.program = program;
    /** @type {string[]} */
    this.nodes = [];
    /** @type {Json} */
    this.settings = {};
    /** @type {Set<string>} The gaps in the answer to hello. */
    this.named = new Set();
    /** @type {{host: Host, node: Adapter} | null} */
    this.running = null;
  }

  /**
   * @param {string} line
   * @returns {Promise<string>}
   */
  async answer(line) {
    try {
      const request = wireDecode(line);
      if (request.type === "hello") return await this.hello(request);
      const { host, node } = await this.step(request);
      return request.replay ? "{}" : this.report(host, node);
    } catch (cause) {
      console.error(cause);
      return wireEncode({ panic: String(cause) });
    }
  }

  /** @param {Json} request */
  async hello(request) {
    const { name, sentence, settings, usual, assumes = [], hides } = this.program;
    const defaults = Object.entries(settings || {}).map(([key, one]) => [key, one.default]);
    this.nodes = request.nodes;
    this.settings = { ...Object.fromEntries(defaults), ...request.settings };
    try {
      // Only a report shows what dump will miss, so hello starts a node on trial.
      (await this.step({ type: "start", node: this.nodes[0], replay: true })).node.report();
    } catch (_) {
      // The real start will report it.
    }
    this.named = wireStep.gaps;
    const all = [...assumes, ...wireAssumptions(this.named)];
    return wireEncode({ version: 1, name, sentence, settings, usual, assumes: all, hides });
  }

  /** @param {Json} request */
  async step(request) {
    wireStep = new WireStep(Boolean(request.replay), request.choice || 0);
    try {
      this.call(request);
    } finally {
      // Promises go on now, even after an exception, so that none acts in the next step.
      await new Promise(setImmediate);
    }
    if (wireStep.rejections.length > 0) throw wireStep.rejections[0];
    return /** @type {{host: Host, node: Adapter}} */ (this.running);
  }

  /** @param {Json} request */
  call(request) {
    if (request.type === "start") {
      const host = new Host(request.node, this.nodes, this.settings, request.disk);
      this.running = null;
      this.running = { host, node: this.program.start(host) };
    } else if (this.running === null) {
      throw new Error("no node has started");
    } else if (request.type === "input") {
      this.running.node.input(request.name);
    } else if (request.type === "deliver") {
      this.running.node.deliver(request.src, request.body);
    } else {
      throw new Error(`unknown request ${JSON.stringify(request.type)}`);
    }
  }

  /**
   * @param {Host} host
   * @param {Adapter} node
   */
  report(host, node) {
    const report = node.report();
    if ("disk" in report) throw new Error("report() returns a disk; call host.store instead");
    const unnamed = [...wireStep.gaps].filter((gap) => !this.named.has(gap));
    for (const assumption of wireAssumptions(unnamed)) {
      host.bound(`the state is complete only if ${assumption}`);
    }
    const { sent, crashPoints, bounds, notes, places, choices } = wireStep;
    const note = places.length > 0 ? [notes.join("; "), ...places] : notes.join("; ") || undefined;
    const bound = [...bounds].join("; ") || undefined;
    const members = [
      wireEncode({ ...report, bound, note }).slice(1, -1),
      `"send":[${sent.join()}],"disk":${host.diskText}`,
      crashPoints.length > 0 ? `"crash_points":[${crashPoints.join()}]` : "",
      choices > 0 ? `"choices":${choices}` : "",
    ];
    return `{${members.filter(Boolean).join()}}`;
  }
}

/**
 * Answers requests until standard input ends, and then ends the process.
 * @param {Program} program
 * @returns {Promise<never>}
 */
async function serve(program) {
  const server = new WireServer(program);
  process.on("unhandledRejection", (cause) => wireStep.rejections.push(cause));
  /** @param {string} line */
  const reply = async (line) => line.trim() === "" || wireWrite(`${await server.answer(line)}\n`);
  let rest = "";
  for await (const chunk of process.stdin.setEncoding("utf8")) {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop() || "";
    for (const line of lines) await reply(line);
  }
  await reply(rest);
  return process.exit(0); // a timer or a socket of the node would keep the process alive
}

/**
 * Returns all that a value reaches, as JSON for a report's `state`. It skips the Host, and at any
 * depth the members that `leaveOut` names: name the clocks and statistics. It cannot read private
 * # fields, what a function captures, or the inside of a promise, an iterator or a weak collection.
 * Scrutineer's report names all these. Maps and Sets are sorted, so use an array if order matters.
 * @param {unknown} value
 * @param {string[]} leaveOut
 * @returns {unknown}
 */
function dump(value, ...leaveOut) {
  wireGap("globals, static members, closures, waiting async functions, the identity of objects " +
          "and the order of keys, Maps and Sets decide nothing", "");
  for (const name of leaveOut) wireGap("the members that dump leaves out decide nothing", name);
  return new WireDumper(leaveOut).tree(value, "state");
}

/**
 * @param {string} assumption
 * @param {string} name
 */
function wireGap(assumption, name) {
  wireStep.gaps.add(`${assumption}\n${name}`);
}

/** @type {WeakMap<object, {name: string, privateFields: string[]}>} */
const wireClasses = new WeakMap();

/**
 * Only the source of a class shows that it has private fields.
 * @param {object | null} prototype
 * @returns {{name: string, privateFields: string[]}}
 */
function wireClassOf(prototype) {
  if (prototype === null) return { name: "Object", privateFields: [] };
  let known = wireClasses.get(prototype);
  if (known === undefined) {
    const maker = prototype.constructor;
    const name = typeof maker === "function" ? maker.name : "";
    const source = typeof maker === "function" ? Function.prototype.toString.call(maker) : "";
    const own = (source.match(/\.#[\p{ID_Continue}$]+/gu) || []).map((field) => name + field);
    const inherited = wireClassOf(Object.getPrototypeOf(prototype)).privateFields;
    known = { name, privateFields: [...new Set([...own, ...inherited])] };
    wireClasses.set(prototype, known);
  }
  return known;
}

/**
 * Many functions have no name, so a checksum of the source tells them apart.
 * @param {Function} code
 */
function wireCodeName(code) {
  const source = Function.prototype.toString.call(code);
  let sum = 0;
  for (let i = 0; i < source.length; i++) sum = (Math.imul(sum, 131) + source.charCodeAt(i)) | 0;
  return `${code.name} ${(sum >>> 0).toString(16)}`;
}

/** Writes an object as its members, and if it is not plain, as "(class)" and "(contents)" too. */
class WireDumper {
  /** @param {string[]} leaveOut */
  constructor(leaveOut) {
    this.leaveOut = leaveOut;
    /** @type {object[]} The objects that contain the current one. */
    this.path = [];
  }

  /**
   * @param {any} value
   * @param {string} name The name of the nearest member.
   * @returns {unknown}
   */
  tree(value, name) {
    const kind = typeof value;
    if (value === null || kind === "string" || kind === "boolean") return value;
    if (Number.isFinite(value) && !Object.is(value, -0)) return value;
    if (kind !== "object" && kind !== "function") return { [`(${kind})`]: String(value) };
    if (value instanceof Host) return null;
    const depth = this.path.indexOf(value);
    if (depth >= 0) return { "(cycle)": this.path.length - depth };
    this.path.push(value);
    const tree = this.object(value, name);
    this.path.pop();
    return tree;
  }

  /**
   * @param {any} value
   * @param {string} name
   */
  object(value, name) {
    const prototype = Object.getPrototypeOf(value);
    const isList = prototype === Array.prototype && Object.keys(value).length === value.length;
    if (isList) return Array.from(value, (one) => this.tree(one, name));
    const members = this.members(value);
    if (prototype !== Object.prototype && prototype !== null) {
      const kind = wireClassOf(prototype);
      for (const field of kind.privateFields) wireGap("private fields decide nothing", field);
      members.push(["(class)", kind.name], ["(contents)", this.contents(value, name)]);
    }
    return Object.fromEntries(members);
  }

  /**
   * It calls no getter, because a getter may change the node.
   * @param {object} value
   * @returns {[string, unknown][]}
   */
  members(value) {
    // The other keys of a function come from its source, and a stack names the caller of the step.
    const keys = typeof value === "function" ? Object.keys(value) : Reflect.ownKeys(value);
    /** @type {Map<string, unknown>} */
    const members = new Map();
    for (const key of keys) {
      const name = String(key);
      if (this.leaveOut.includes(name) || (value instanceof Error && name === "stack")) continue;
      const slot = Object.getOwnPropertyDescriptor(value, key) || {};
      const isPlain = typeof key === "string" && !name.startsWith("(");
      let unique = isPlain ? name : `(${typeof key}) ${name}`;
      while (members.has(unique)) unique += "'"; // two symbols may have one description
      members.set(unique, this.tree(slot.get || slot.value, name));
    }
    return [...members].sort(([one], [other]) => (one < other ? -1 : 1));
  }

  /**
   * Returns what an object keeps besides its members, or undefined.
   * @param {any} value
   * @param {string} name
   */
  contents(value, name) {
    if (value instanceof Map || value instanceof Set) {
      const trees = [...value].map((one) => this.tree(one, name));
      const texts = new Map(trees.map((tree) => [tree, JSON.stringify(tree)]));
      return trees.sort((one, other) => (`${texts.get(one)}` < `${texts.get(other)}` ? -1 : 1));
    }
    if (typeof value === "function") {
      wireGap("functions capture no state of their own", name);
      return wireCodeName(value);
    }
    if (value instanceof ArrayBuffer) return [...new Uint8Array(value)];
    if (value instanceof DataView) return [this.tree(value.buffer, name), value.byteOffset];
    if (value instanceof Date) return String(value.getTime());
    if (value instanceof RegExp) return String(value);
    // The elements of arrays and typed arrays are members. Other built-in classes have a tag.
    const tag = Object.prototype.toString.call(value).slice("[object ".length, -1);
    if (!["Object", "Array", "Error"].includes(tag) && !ArrayBuffer.isView(value)) {
      wireGap("the objects that dump cannot read decide nothing", `${tag} in ${name}`);
    }
    return undefined;
  }
}

export { Host, dump, serve };
