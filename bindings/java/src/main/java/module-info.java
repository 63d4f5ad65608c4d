/** Kvorum: a distributed key-value store to run, break and look into, simulated from one seed. */
module dev.kvorum {
    // Only for who tests with it.
    requires static org.junit.jupiter.api;

    exports dev.kvorum;
    exports dev.kvorum.design;
    exports dev.kvorum.junit;
    exports dev.kvorum.parts;
}
