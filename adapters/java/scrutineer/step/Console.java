package scrutineer.step;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import scrutineer.program.Declarations;

/**
 * Takes all that the user's code prints. Only traces show it, since the wire has standard output.
 */
public final class Console extends OutputStream {
  private final OutputStream errors = new FileOutputStream(FileDescriptor.err);

  private Console() {}

  /** The adapter's main may print too, so the agent calls this before that begins. */
  public static void install() {
    System.setOut(new PrintStream(new Console(), true));
    System.setErr(System.out);
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    if (Trail.isOn || !Declarations.areFinal) {
      errors.write(bytes, from, length);
    }
  }
}
