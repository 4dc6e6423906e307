package scrutineer.clients.nettytls;

import io.netty.handler.ssl.SslHandler;
import scrutineer.program.Declarations;
import scrutineer.sim.Sim;

/** TLS passes plain bytes, so Netty must not look for records in them before it asks the engine. */
final class Records {
  private Records() {}

  static void install() {
    if (Declarations.store != null) {
      Sim.replace(
          SslHandler.class,
          "decodeJdkCompatible",
          (handler, arguments) -> Sim.invoke(handler, "decodeNonJdkCompatible", arguments));
    }
  }
}
