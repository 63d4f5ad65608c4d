package dev.kvorum.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The options of a live cluster that {@link LiveClusterExtension} gives to a test. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface ServeOptions {

    /**
     * The arguments of {@code kvorum serve}, such as {@code "--nodes 5 --table lww write=1"}.
     *
     * @return the arguments, separated by spaces
     */
    String value();
}
