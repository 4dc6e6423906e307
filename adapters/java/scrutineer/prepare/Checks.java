package scrutineer.prepare;

import java.io.File;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scrutineer.rewriter.Project;

/** Refuses, before any code runs, the mistakes that the adapter and the class files show. */
final class Checks {
  /** A copy of a project may give its sources slightly later times than its classes. */
  private static final long COPYING_MILLIS = 2000;

  private Checks() {}

  static void requireAdapter(Target target) {
    if (!target.text.contains("scrutineer.sim")) {
      String fault =
          Files.exists(target.adapter)
              ? " is not an adapter, since it does not import scrutineer.sim.Sim"
              : " does not exist";
      String folder = Objects.toString(Path.of(target.shown).getParent(), ".");
      String word = folder.matches("[\\w./-]+") ? folder : "'" + folder.replace("'", "'\\''") + "'";
      throw new Mistake(target.shown + fault + "; this drafts one: scrutineer init java " + word);
    }
    List<String> marks = new ArrayList<>();
    List<String> lines = target.text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      Matcher mark =
          Pattern.compile("fillIn\\(\"([^\"]*)")
              .matcher(lines.get(i).replaceAll("^\\s*(//|\\*).*", ""));
      while (mark.find()) {
        marks.add(
            target.shown
                + ":"
                + (i + 1)
                + ": "
                + (marks.isEmpty() ? "the adapter is a draft; " : "")
                + "replace this Sim.fillIn with "
                + mark.group(1));
      }
    }
    if (!marks.isEmpty()) {
      throw new Mistake(String.join("\nalso: ", marks));
    }
  }

  /** Without these two, the JVM would only end, or complain in words that name no file. */
  static void requireMain(Target target, List<ClassModel> models) {
    String name = target.mainClass().replace('.', '/');
    if (models.stream()
        .filter(one -> one.thisClass().name().equalsString(name))
        .flatMap(one -> one.methods().stream())
        .noneMatch(one -> one.methodName().equalsString("main"))) {
      throw new Mistake(
          target.shown + " needs a class " + target.mainClass() + " with a method main");
    }
    for (ClassModel model : models) {
      for (PoolEntry entry : model.constantPool()) {
        if (entry instanceof MethodRefEntry call
            && call.owner().name().equalsString("scrutineer/sim/Sim")
            && call.name().equalsString("main")) {
          return;
        }
      }
    }
    throw new Mistake(target.shown + " never calls Sim.main; its main must end with that call");
  }

  /**
   * The user compiles the folders of a class path. Old classes would give a verdict on old code.
   */
  static void requireFresh(List<Path> folders, List<ClassModel> models, Map<String, String> paths) {
    for (ClassModel model : models) {
      String source = paths.get(Project.sourceOf(model));
      String name = model.thisClass().asInternalName() + ".class";
      // A compiler leaves the file of a class that an edit has removed, so only the main one
      // counts.
      if (source == null || !Project.sourceOf(model).equals(name.replaceAll("class$", "java"))) {
        continue;
      }
      File file =
          folders.stream()
              .map(one -> one.resolve(name).toFile())
              .filter(File::exists)
              .findFirst()
              .orElse(null);
      if (file != null && new File(source).lastModified() > file.lastModified() + COPYING_MILLIS) {
        throw new Mistake(
            source
                + " is newer than "
                + file
                + "; build the project again, and delete that class first if the build leaves it");
      }
    }
  }
}
