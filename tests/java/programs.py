"""Generates small concurrent programs in Java for the folder compared. None has a data race."""
import random

# In an operation, ME is the number of its thread, SEE notes a value, and ~ may delay a plain JVM.
COUNT = "synchronized (w) { SEE(++w.count); ~ }"
LOCKED = "w.lock.lock(); SEE(++w.count); ~ w.lock.unlock();"
# The operations of one program have one theme, so that they meet each other.
THEMES = [
    [COUNT, "{ int v; synchronized (w) { v = w.count; } ~ synchronized (w) { w.count = v + 1; } "
            "SEE(v); }"],
    [LOCKED, "if (w.lock.tryLock()) { SEE(w.count); ~ w.lock.unlock(); } else { SEE(9); }"],
    ["SEE(w.queue.offer(ME));", "SEE(w.queue.poll());", "SEE(w.queue.size());"],
    ["SEE(w.atomic.incrementAndGet());", "SEE(w.atomic.get());",
     "{ int v = w.atomic.get(); ~ w.atomic.set(v + 1); SEE(v); }"],
    ["{ int v = w.flag; ~ w.flag = v + 1; SEE(v); }", "SEE(w.flag);"],
    ["SEE(w.future.complete(ME));", "SEE(w.future.getNow(9));", "SEE(w.future.isDone());"],
    ["SEE(w.pool.submit(() -> ++w.count).get());", "w.pool.execute(() -> w.count += 3);"],
    ["w.permits.acquire(); SEE(++w.count); ~ w.permits.release();",
     "if (w.permits.tryAcquire()) { SEE(w.count); ~ w.permits.release(); } else { SEE(9); }"],
    ["SEE(w.map.putIfAbsent(0, ME));", "SEE(w.map.remove(0));", "SEE(w.map.get(0));"],
    ["synchronized (w) { SEE(++w.count); w.notifyAll(); }",
     "synchronized (w) { w.count++; w.notifyAll(); if (w.count == 1) { w.wait(); } "
     "SEE(w.count); }"]]


def program(seed):
    chance, theme = random.Random(seed), THEMES[seed % len(THEMES)]
    parts = []
    for me, length in enumerate(chance.sample([1, 1, 2], 3)):
        body = "\n".join("~ " + one for one in chance.choices(theme, k=length))
        body = body.replace("SEE(", "w.see(ME, ").replace("ME", str(me))
        parts.append(f"w -> {{ {body.replace('~', 'World.dawdle();')} }}")
    return "{\n" + ",\n".join(parts) + "}"


def source(count):
    programs = ",\n".join(map(program, range(count)))
    return f"final class Programs {{ static final World.Part[][] ALL = {{{programs}}}; }}\n"
