package scrutineer.clients.spring;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.ConfigurationClassPostProcessor;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.context.support.GenericApplicationContext;
import scrutineer.program.Cluster;
import scrutineer.program.Declarations;
import scrutineer.sched.Scheduler;
import scrutineer.sim.Sim;

/**
 * Makes a start of Spring Boot short. Scanning for beans and testing their conditions takes a
 * second, so all starts in a process share the definitions that result. Each start then makes only
 * the beans of {@code Sim.startBeans}, and those that they need.
 */
final class Beans {
  private static final String IMPORTS =
      ConfigurationClassPostProcessor.class.getName() + ".importRegistry";

  private static final String CONDITION =
      "org.springframework.boot.autoconfigure.condition.OnClassCondition";

  /** The settings of a hello may change what the adapter gives Spring. */
  private static final Map<Object, DefaultListableBeanFactory> PARSED = new LinkedHashMap<>();

  private static BeanFactory ofNode;

  /** A definition may keep the factory that has parsed it, and ask that for the node's beans. */
  @SuppressWarnings("serial")
  private static final class Shared extends DefaultListableBeanFactory {
    @Override
    protected <T> T doGetBean(String name, Class<T> type, Object[] arguments, boolean onlyTests) {
      return Scheduler.isInThread()
          ? Sim.invoke(ofNode, "doGetBean", name, type, arguments, onlyTests)
          : super.doGetBean(name, type, arguments, onlyTests);
    }
  }

  private Beans() {}

  static void install() {
    // Spring Boot 2 sets this in each start, and then an initialiser reads it.
    System.getProperties().putIfAbsent("spring.beaninfo.ignore", "true");
    if (Declarations.BEANS.isEmpty()) {
      return;
    }
    Sim.assume(
        "Spring finds the same beans at each node, and those that are not started do not matter");
    Map<String, String> quiet =
        Map.of(
            "spring.main.web-application-type", "none",
            "spring.main.banner-mode", "off",
            "spring.main.log-startup-info", "false",
            "spring.backgroundpreinitializer.ignore", "true",
            "org.springframework.boot.logging.LoggingSystem", "none");
    quiet.forEach(System.getProperties()::putIfAbsent);
    Sim.replace(SpringApplication.class, "load", Beans::load);
    // Spring would make and start even a lazy bean that has a life cycle, such as a consumer.
    Sim.replace(
        DefaultLifecycleProcessor.class,
        "matchesBeanType",
        (self, arguments) ->
            arguments[0] != SmartLifecycle.class
                && Sim.<Boolean>invoke(self, "matchesBeanType", arguments));
    // Spring would test half of the conditions in a thread, which no node could own.
    Class<?> half = Sim.type(CONDITION + "$ThreadedOutcomesResolver");
    Object[] resolver = {null};
    Sim.replace(half, "<init>", (self, arguments) -> resolver[0] = arguments[0]);
    Sim.replace(
        half, "resolveOutcomes", (self, none) -> Sim.invoke(resolver[0], "resolveOutcomes"));
  }

  private static Object load(Object application, Object[] arguments) {
    GenericApplicationContext context = (GenericApplicationContext) arguments[0];
    Object[] sources = (Object[]) arguments[1];
    Object key = List.of(Cluster.settings, List.of(sources));
    if (!PARSED.containsKey(key)) {
      PARSED.put(key, Scheduler.outside(() -> parse(application, context, sources)));
    }
    ofNode = context.getBeanFactory();
    DefaultListableBeanFactory parsed = PARSED.get(key);
    for (String name : parsed.getBeanDefinitionNames()) {
      if (!context.containsBeanDefinition(name)) {
        var definition = (AbstractBeanDefinition) parsed.getBeanDefinition(name);
        context.registerBeanDefinition(name, definition.cloneBeanDefinition());
        for (String alias : parsed.getAliases(name)) {
          context.registerAlias(name, alias);
        }
      }
    }
    context.getBeanFactory().registerSingleton(IMPORTS, parsed.getSingleton(IMPORTS));
    return null;
  }

  private static DefaultListableBeanFactory parse(
      Object application, GenericApplicationContext real, Object[] sources) {
    var context = new AnnotationConfigApplicationContext(new Shared());
    context.setEnvironment(real.getEnvironment());
    Sim.invoke(application, "load", context, sources);
    DefaultListableBeanFactory beans = context.getDefaultListableBeanFactory();
    var parser = new ConfigurationClassPostProcessor();
    parser.setEnvironment(real.getEnvironment());
    parser.postProcessBeanDefinitionRegistry(beans);
    for (String name : beans.getBeanDefinitionNames()) {
      beans.getBeanDefinition(name).setLazyInit(!isWanted(beans, name));
    }
    return beans;
  }

  private static boolean isWanted(DefaultListableBeanFactory beans, String name) {
    BeanDefinition definition = beans.getBeanDefinition(name);
    String maker = definition.getFactoryBeanName();
    Class<?> type = beans.getType(name, false);
    return Declarations.BEANS.stream()
        .anyMatch(
            one ->
                type != null && one.isAssignableFrom(type)
                    || maker != null && beans.isTypeMatch(maker, one));
  }
}
