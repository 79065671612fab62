package groovy.lang;

/** Stands for the one of the library, which is recognised by its name. */
public interface GroovyObject {
    Object getMetaClass();

    void setMetaClass(Object metaClass);

    default Object getProperty(String name) {
        return name;
    }
}
