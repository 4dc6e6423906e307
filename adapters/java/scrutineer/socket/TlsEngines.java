package scrutineer.socket;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import scrutineer.jvm.Patch;
import scrutineer.jvm.Slot;

/** Lets an engine of TLS copy plain bytes, as the stores expect. Its handshake needs no message. */
public final class TlsEngines {
  private static final String ENGINE = "sun.security.ssl.SSLEngineImpl";

  private TlsEngines() {}

  @Patch.Instead(ENGINE + ".beginHandshake")
  public static void beginHandshake(Object engine) {}

  @Patch.Instead(ENGINE + ".wrap")
  public static SSLEngineResult wrap(
      Object self, ByteBuffer[] sources, int offset, int count, ByteBuffer target) {
    SSLEngine engine = (SSLEngine) self;
    if (engine.isOutboundDone()) {
      return result(engine, Status.CLOSED, 0);
    }
    int done = 0;
    for (int i = offset; i < offset + count; i++) {
      done += copy(sources[i], target);
    }
    boolean isFull = done == 0 && !target.hasRemaining();
    return result(engine, isFull ? Status.BUFFER_OVERFLOW : Status.OK, done);
  }

  @Patch.Instead(ENGINE + ".unwrap")
  public static SSLEngineResult unwrap(
      Object self, ByteBuffer source, ByteBuffer[] targets, int offset, int count) {
    SSLEngine engine = (SSLEngine) self;
    if (engine.isInboundDone() || !source.hasRemaining()) {
      return result(engine, engine.isInboundDone() ? Status.CLOSED : Status.BUFFER_UNDERFLOW, 0);
    }
    int done = 0;
    for (int i = offset; i < offset + count; i++) {
      done += copy(source, targets[i]);
    }
    return result(engine, done == 0 ? Status.BUFFER_OVERFLOW : Status.OK, done);
  }

  private static int copy(ByteBuffer source, ByteBuffer target) {
    int count = Math.min(source.remaining(), target.remaining());
    target.put(source.slice(source.position(), count));
    source.position(source.position() + count);
    return count;
  }

  /** The first result ends the handshake, in which the two ends agree on no special protocol. */
  private static SSLEngineResult result(SSLEngine engine, Status status, int bytes) {
    if (engine.getApplicationProtocol() != null) {
      return new SSLEngineResult(status, HandshakeStatus.NOT_HANDSHAKING, bytes, bytes);
    }
    Object context = Slot.of(engine.getClass(), "conContext").get(engine);
    Slot.of(context.getClass(), "applicationProtocol").set(context, "");
    return new SSLEngineResult(status, HandshakeStatus.FINISHED, bytes, bytes);
  }
}
