"""Generates small concurrent programs in Go for choices/compared. None has a data race."""
import random

# In an operation, ME is the number of its goroutine, SEE notes a value, and ~ may delay plain Go.
CHANNEL = ["C <- ME; SEE(0)", "C <- ME; SEE(0)", "SEE(<-C)", "SEE(<-C)",
           "select { case C <- ME: SEE(1); default: SEE(0) }",
           "select { case v := <-C: SEE(v); default: SEE(8) }"]
PLAIN, BUFFERED = ([one.replace("C", name) for one in CHANNEL]
                   for name in ("w.plain", "w.buffered"))
CLOSE = "w.closing.Do(func() { ~ close(w.done) })"
COUNT = "w.mu.Lock(); w.count++; SEE(w.count); ~ w.mu.Unlock()"
WAIT = "w.mu.Lock(); w.count++; SEE(w.count); ~ w.cond.Wait(); SEE(w.count); w.mu.Unlock()"
# The operations of one program have one theme, so that they meet each other.
THEMES = [
    PLAIN,
    [*BUFFERED, "SEE(len(w.buffered))"],
    [PLAIN[0], BUFFERED[0], CLOSE,
     "select { case v := <-w.plain: SEE(v); case v := <-w.buffered: SEE(3 + v) }",
     "select { case w.plain <- ME: SEE(0); case w.buffered <- ME: SEE(1); case <-w.done: SEE(2) }"],
    [CLOSE, "w.signal <- struct{}{}; SEE(0)",
     "select { case <-w.signal: SEE(0); case <-w.done: SEE(1) }",
     "select { case <-w.done: SEE(1); default: SEE(0) }"],
    [COUNT, "if w.mu.TryLock() { SEE(w.count); ~ w.mu.Unlock() } else { SEE(9) }",
     "w.once.Do(func() { SEE(7) })"],
    ["w.rw.Lock(); w.shared++; SEE(w.shared); ~ w.rw.Unlock()",
     "w.rw.RLock(); SEE(w.shared); ~ w.rw.RUnlock()",
     "if w.rw.TryRLock() { SEE(w.shared); ~ w.rw.RUnlock() } else { SEE(9) }"],
    [WAIT, WAIT, COUNT, "w.cond.Signal()", "w.cond.Signal()", "w.cond.Broadcast()"],
    [PLAIN[0], PLAIN[4], "SEE(receiveInTime(w.plain))", "time.Sleep(time.Microsecond); " + COUNT],
    ["SEE(int(w.flag.Add(1)))", "{ v := w.flag.Load(); ~ w.flag.Store(v + 1); SEE(int(v)) }",
     "w.cancel()", "if w.ctx.Err() == nil { SEE(0) } else { SEE(1) }"],
    [BUFFERED[0], BUFFERED[2], COUNT, "w.mu.Lock(); ~ SEE(<-w.buffered); w.mu.Unlock()",
     "for k := range map[int]int{1: 0, 2: 0} { SEE(k) }"]]


def program(seed: int) -> str:
    chance, theme = random.Random(seed), THEMES[seed % len(THEMES)]
    lines = ["func(w *world) {", "w.group.Add(2)"]
    for me, length in enumerate(chance.sample([1, 2, 2], 3)):
        body = ["~ " + one for one in chance.choices(theme, k=length)]
        if me < 2:
            body = ["go func() {", "defer w.group.Done()", *body, "}()"]
        elif chance.random() < 0.2:
            body += ["w.group.Wait(); SEE(6)"]
        lines += [one.replace("SEE(", "w.see(ME, ").replace("ME", str(me)) for one in body]
    return "\n".join([*lines, "},\n"]).replace("~", "perturb();")


def source(count: int) -> str:
    """Returns a file with the programs of the first seeds."""
    return ('package main\nimport "time"\nvar _ time.Duration\n'
            "func init() { programs = []func(*world){\n"
            + "".join(map(program, range(count))) + "} }\n")
