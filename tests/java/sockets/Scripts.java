import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Talks to a server that obeys the words "echo", "end" and "reset", and sends it each result. The
 * arguments are its plain port, its port with TLS, and a port on which nobody listens.
 */
public final class Scripts {
  private static InetSocketAddress server;
  private static InetSocketAddress nobody;
  private static Socket report;

  private Scripts() {}

  private static void see(Object... values) throws IOException {
    say(report, "see " + Arrays.toString(values));
  }

  private static void attempt(String name, Callable<?> work) throws IOException {
    try {
      see(name, work.call());
    } catch (Exception failure) {
      see(name, failure.getClass().getSimpleName(), failure.getMessage());
    }
  }

  private static Socket say(Socket socket, String line) throws IOException {
    socket.getOutputStream().write((line + "\n").getBytes());
    return socket;
  }

  private static Socket dial(InetSocketAddress address) throws IOException {
    Socket socket = new Socket();
    socket.connect(address, 5000);
    return socket;
  }

  private static BufferedReader readerOf(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream()));
  }

  private static void soon(AutoCloseable action) {
    new Thread(
            () -> {
              try {
                Thread.sleep(400);
                action.close();
              } catch (Exception failure) {
                throw new AssertionError(failure);
              }
            })
        .start();
  }

  private static void useSockets() throws IOException {
    attempt("echo", () -> readerOf(say(dial(server), "echo")).readLine());
    attempt("end", () -> say(dial(server), "end").getInputStream().read());
    attempt("reset", () -> say(dial(server), "reset").getInputStream().read());
    attempt("refused", () -> dial(nobody));
    Socket socket = dial(server);
    see(socket.getKeepAlive(), socket.getTcpNoDelay(), socket.getSoLinger());
    socket.setKeepAlive(true);
    socket.setSoTimeout(50);
    attempt("timeout", () -> socket.getInputStream().read());
    socket.setSoTimeout(0);
    say(socket, "echo");
    see(socket.getKeepAlive(), socket.getInputStream().read(), socket.getInputStream().available());
    socket.getInputStream().readNBytes(4);
    soon(socket);
    attempt("closed meanwhile", () -> socket.getInputStream().read());
    attempt("closed before", () -> say(socket, "echo"));
  }

  private static void shareReader() throws IOException {
    Socket socket = dial(server);
    BufferedReader reader = readerOf(socket);
    soon(reader::readLine);
    soon(() -> soon(() -> say(socket, "echo\necho")));
    attempt("two readers", reader::readLine);
  }

  private static void interruptReads() throws Exception {
    SocketChannel channel = SocketChannel.open(server);
    soon(Thread.currentThread()::interrupt);
    attempt("interrupted channel", () -> channel.read(ByteBuffer.allocate(8)));
    see(Thread.interrupted(), channel.isOpen());
    Socket socket = dial(server);
    socket.setSoTimeout(2000);
    soon(Thread.currentThread()::interrupt);
    attempt("interrupted socket", () -> socket.getInputStream().read());
    see(Thread.interrupted(), socket.isClosed());
  }

  private static SelectionKey beginDial(Selector selector, InetSocketAddress address)
      throws IOException {
    SocketChannel channel = SocketChannel.open();
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true).configureBlocking(false);
    channel.connect(address);
    return channel.register(selector, SelectionKey.OP_CONNECT);
  }

  private static void select(String name, Selector selector, SelectionKey key) throws IOException {
    see(name, selector.select(), key.readyOps());
    selector.selectedKeys().clear();
  }

  private static void useSelector() throws IOException {
    Selector selector = Selector.open();
    see("idle", selector.selectNow(), selector.select(20), selector.wakeup().select());
    soon(selector::wakeup);
    see("woken", selector.select());
    SelectionKey key = beginDial(selector, server);
    SocketChannel channel = (SocketChannel) key.channel();
    select("dialled", selector, key);
    see(channel.finishConnect(), channel.read(ByteBuffer.allocate(8)));
    select("writable", selector, key.interestOps(SelectionKey.OP_WRITE));
    ByteBuffer[] parts = {ByteBuffer.wrap("ec".getBytes()), ByteBuffer.wrap("ho\n".getBytes())};
    see(channel.write(parts));
    select("readable", selector, key.interestOps(SelectionKey.OP_READ));
    see(channel.read(ByteBuffer.allocate(2)));
    select("still readable", selector, key);
    see(channel.read(ByteBuffer.allocateDirect(8)), selector.selectNow());
    channel.write(ByteBuffer.wrap("end\n".getBytes()));
    select("ended", selector, key);
    see(channel.read(ByteBuffer.allocate(8)));
    channel.close();
    see(key.isValid(), selector.keys().size(), selector.selectNow(), selector.keys().size());
    SelectionKey refused = beginDial(selector, nobody);
    select("not dialled", selector, refused);
    attempt("refused", ((SocketChannel) refused.channel())::finishConnect);
    selector.close();
    attempt("closed selector", selector::selectNow);
  }

  private static final class Trusting implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  private static void useTls(int port) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new Trusting()}, null);
    var factory = context.getSocketFactory();
    Socket plain = dial(new InetSocketAddress("localhost", port));
    for (Socket socket :
        List.of(
            factory.createSocket("localhost", port),
            factory.createSocket(plain, "localhost", port, true))) {
      attempt("TLS", () -> readerOf(say(socket, "echo")).readLine());
      socket.close();
      see(socket.isClosed(), plain.isClosed());
    }
    useEngine(
        context.createSSLEngine(), SocketChannel.open(new InetSocketAddress("localhost", port)));
  }

  private static void useEngine(SSLEngine engine, SocketChannel channel) throws IOException {
    engine.setUseClientMode(true);
    engine.beginHandshake();
    ByteBuffer question = ByteBuffer.wrap("echo\n".getBytes());
    ByteBuffer sent = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    ByteBuffer received = ByteBuffer.allocate(sent.capacity()).flip();
    ByteBuffer answer = ByteBuffer.allocate(sent.capacity());
    while (answer.position() < question.capacity()) {
      HandshakeStatus need = engine.getHandshakeStatus();
      if (need == HandshakeStatus.NEED_TASK) {
        engine.getDelegatedTask().run();
      } else if (need == HandshakeStatus.NEED_WRAP
          || need == HandshakeStatus.NOT_HANDSHAKING && question.hasRemaining()) {
        engine.wrap(question, sent.clear());
        channel.write(sent.flip());
      } else if (engine.unwrap(received, answer).getStatus() == Status.BUFFER_UNDERFLOW) {
        channel.read(received.compact());
        received.flip();
      }
    }
    see("engine", new String(answer.array(), 0, 4), engine.getApplicationProtocol());
    engine.closeOutbound();
    see(engine.wrap(question, sent.clear()).getStatus(), engine.isOutboundDone());
    channel.close();
  }

  /** The hooks run side by side, and the other threads go on meanwhile. */
  private static void awaitSignal() throws Exception {
    CountDownLatch begun = new CountDownLatch(2);
    CountDownLatch done = new CountDownLatch(1);
    Runnable hook =
        () -> {
          try {
            begun.countDown();
            done.await();
            Thread.sleep(100);
            see("a hook ends");
          } catch (InterruptedException | IOException failure) {
            throw new AssertionError(failure);
          }
        };
    Thread removed = new Thread(hook);
    for (Thread one : List.of(new Thread(hook), new Thread(hook), removed)) {
      Runtime.getRuntime().addShutdownHook(one);
    }
    see(Runtime.getRuntime().removeShutdownHook(removed));
    see("waits for SIGTERM");
    begun.await();
    attempt("late removal", () -> Runtime.getRuntime().removeShutdownHook(removed));
    done.countDown();
    Thread.sleep(60_000);
    see("outlives the hooks");
  }

  public static void main(String[] ports) throws Exception {
    server = new InetSocketAddress("localhost", Integer.parseInt(ports[0]));
    nobody = new InetSocketAddress("localhost", Integer.parseInt(ports[2]));
    report = dial(server);
    useSockets();
    shareReader();
    interruptReads();
    useSelector();
    useTls(Integer.parseInt(ports[1]));
    awaitSignal();
  }
}
