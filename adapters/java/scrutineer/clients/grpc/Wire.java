package scrutineer.clients.grpc;

import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import scrutineer.sim.Sim;

/** Turns the parts of a call into values that the codec can send, and back. */
final class Wire {
  /** This is the envelope of a request. The method has its full name. */
  record Request(String method, List<String> headers) {}

  /** This is the envelope of a reply. The headers are null if the server has sent none. */
  record Reply(int code, String description, List<String> headers, List<String> trailers) {}

  private Wire() {}

  /** Returns the name under which a node's server takes the calls to this port. */
  static String serviceAt(int port) {
    return "gRPC:" + port;
  }

  /** Returns names and values that alternate, with one character for each byte. */
  static List<String> textsOf(Metadata metadata) {
    List<String> texts = new ArrayList<>();
    for (byte[] one : InternalMetadata.serialize(metadata)) {
      texts.add(new String(one, StandardCharsets.ISO_8859_1));
    }
    return texts;
  }

  static Metadata metadataOf(List<String> texts) {
    return InternalMetadata.newMetadata(
        texts.stream()
            .map(one -> one.getBytes(StandardCharsets.ISO_8859_1))
            .toArray(byte[][]::new));
  }

  /** A generated message stays as it is, so that traces show its fields. Others become bytes. */
  static <T> Object pack(MethodDescriptor.Marshaller<T> marshaller, T message) {
    Class<?> parent = message.getClass().getSuperclass();
    if (parent != null && parent.getName().startsWith("com.google.protobuf.GeneratedMessage")) {
      return message;
    }
    try (InputStream bytes = marshaller.stream(message)) {
      return bytes.readAllBytes();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  static <T> T unpack(MethodDescriptor.Marshaller<T> marshaller, Object content) {
    if (marshaller instanceof MethodDescriptor.ReflectableMarshaller<T> typed
        && typed.getMessageClass() == content.getClass()) {
      return typed.getMessageClass().cast(content);
    }
    byte[] bytes = content instanceof byte[] plain ? plain : Sim.invoke(content, "toByteArray");
    return marshaller.parse(new ByteArrayInputStream(bytes));
  }
}
