// A leader election as a node program. Replace the class Election by your own code.
//
//   scrutineer check --node 'node node.mjs' --set max_crashes=1

import { dump, serve } from "./wire.mjs";

/** One node: it votes once in each term, and leads when a majority has voted for it. */
class Election {
  /** @param {import("./wire.mjs").Host} host */
  constructor(host) {
    const disk = host.load() || { term: 0, votedFor: null };
    this.host = host;
    /** @type {number} */
    this.term = disk.term;
    /** @type {string | null} */
    this.votedFor = disk.votedFor;
    this.role = "follower";
    /** @type {Set<string>} */
    this.votes = new Set();
  }

  /** Writes what survives a crash. Store null for the vote, and the check finds two leaders. */
  save() {
    this.host.store({ term: this.term, votedFor: this.votedFor });
  }

  /** The only input is the election's timeout. */
  input() {
    this.become("candidate");
    this.term += 1;
    this.votedFor = this.host.name;
    this.save();
    for (const peer of this.host.peers) {
      this.host.send(peer, { type: "RequestVote", term: this.term });
    }
    this.countVote(this.host.name);
  }

  /**
   * @param {string} src
   * @param {{[name: string]: any}} body
   */
  deliver(src, body) {
    if (body.term > this.term) {
      this.become("follower");
      this.term = body.term;
      this.votedFor = null;
      this.save();
    }
    if (body.term < this.term) return;
    if (body.type === "RequestVote" && (this.votedFor === null || this.votedFor === src)) {
      this.votedFor = src;
      this.save();
      this.host.send(src, { type: "Vote", term: this.term });
    } else if (body.type === "Vote" && this.role === "candidate") {
      this.countVote(src);
    }
  }

  /** @param {string} voter */
  countVote(voter) {
    this.votes.add(voter);
    if (this.votes.size > this.host.nodes.length / 2) this.become("leader");
  }

  /** @param {string} role */
  become(role) {
    this.role = role;
    this.votes.clear();
  }

  report() {
    return {
      // Everything that decides what the node does next.
      state: dump(this),
      // What properties and traces see.
      view: { role: this.role, term: this.term, voted_for: this.votedFor },
      // What can happen now without a message.
      inputs: this.role === "leader" ? [] : ["timeout"],
    };
  }
}

serve({ name: "my-election", start: (host) => new Election(host) });
