package scrutineer.socket;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import scrutineer.clock.Clock;
import scrutineer.jvm.Patch;
import scrutineer.sched.Fiber;
import scrutineer.sched.Scheduler;
import sun.nio.ch.Net;
import sun.nio.ch.SelChImpl;
import sun.nio.ch.SelectionKeyImpl;
import sun.nio.ch.SelectorImpl;

/** Takes the place of the JDK's selector on epoll. */
public final class NodeSelector extends SelectorImpl {
  private static final int FREE_POLLS = 32;
  private static final int DOUBLINGS_MAX = 11;

  /** As with epoll, a change of a key's interest counts only from the next selection on. */
  private final Map<SelectionKeyImpl, Integer> interests = new LinkedHashMap<>();

  private int idlePolls;
  private boolean isWoken;
  private Fiber waiter;

  private NodeSelector(SelectorProvider provider) {
    super(provider);
  }

  @Patch.Instead("sun.nio.ch.EPollSelectorProvider.openSelector")
  public static Object open(Object provider) {
    Sockets.requireStore();
    return new NodeSelector((SelectorProvider) provider);
  }

  private static SelChImpl channelOf(SelectionKey key) {
    return (SelChImpl) key.channel();
  }

  private static Descriptor socketOf(SelectionKey key) {
    return Sockets.of(channelOf(key).getFD());
  }

  @Override
  protected int doSelect(Consumer<SelectionKey> action, long milliseconds) throws IOException {
    idlePolls = isWoken ? 0 : idlePolls;
    processDeregisterQueue();
    interests.replaceAll((key, _) -> channelOf(key).translateInterestOps(key.nioInterestOps()));
    long end = Clock.now + nanosecondsToWait(milliseconds);
    begin(milliseconds != 0);
    while (!isWoken && (milliseconds < 0 || Clock.now < end) && readyKeys().isEmpty()) {
      waiter = Scheduler.current;
      List<Descriptor> sockets = interests.keySet().stream().map(NodeSelector::socketOf).toList();
      Sockets.await(sockets, Fiber.Status.BLOCKED, milliseconds < 0 ? 0 : end - Clock.now);
      waiter = null;
    }
    end(milliseconds != 0);
    isWoken = false;
    processDeregisterQueue();
    int count = 0;
    for (SelectionKeyImpl key : readyKeys()) {
      count += key.isValid() ? processReadyEvents(eventsOf(key), key, action) : 0;
    }
    idlePolls = milliseconds == 0 && count == 0 ? idlePolls + 1 : 0;
    return count;
  }

  /** Netty polls through the last microseconds before a timer, so many polls must take time. */
  private long nanosecondsToWait(long milliseconds) {
    if (milliseconds == 0 && idlePolls >= FREE_POLLS) {
      return TimeUnit.MICROSECONDS.toNanos(5) << Math.min(idlePolls - FREE_POLLS, DOUBLINGS_MAX);
    }
    return TimeUnit.MILLISECONDS.toNanos(Math.min(milliseconds, Integer.MAX_VALUE));
  }

  private int eventsOf(SelectionKeyImpl key) {
    int wanted = interests.getOrDefault(key, 0);
    return wanted == 0 ? 0 : socketOf(key).events() & (wanted | Net.POLLERR | Net.POLLHUP);
  }

  private List<SelectionKeyImpl> readyKeys() {
    List<SelectionKeyImpl> ready = new ArrayList<>(interests.keySet());
    ready.removeIf(key -> eventsOf(key) == 0);
    return ready;
  }

  @Override
  public Selector wakeup() {
    isWoken = true;
    if (waiter != null) {
      waiter.wake();
    }
    return this;
  }

  @Override
  protected void setEventOps(SelectionKeyImpl key) {
    interests.putIfAbsent(key, 0);
  }

  @Override
  protected void implRegister(SelectionKeyImpl key) {
    super.implRegister(key);
    setEventOps(key);
  }

  @Override
  protected void implDereg(SelectionKeyImpl key) {
    interests.remove(key);
  }

  @Override
  protected void implClose() {}
}
