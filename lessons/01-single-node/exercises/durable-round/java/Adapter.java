import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/** Simulates a disk that can lose power on demand, and a machine that restarts afterward. */
@SuppressWarnings("auxiliaryclass")
final class Adapter {
    private static final class PowerCut extends Error {
        private static final long serialVersionUID = 1;
    }

    private static final class FailingDisk extends Disk {
        long changesLeft = Long.MAX_VALUE;
        int kept;

        @Override
        void append(int file, byte[] data) {
            if (--changesLeft == 0) {
                super.append(file, Arrays.copyOf(data, Math.min(kept, data.length)));
            }
            if (changesLeft <= 0) {
                throw new PowerCut();
            }
            super.append(file, data);
        }

        @Override
        void delete(int file) {
            if (--changesLeft <= 0) {
                throw new PowerCut();
            }
            super.delete(file);
        }
    }

    private interface DiskAction {
        void run() throws Throwable;
    }

    static final class Machine implements Supplier<Object> {
        final FailingDisk disk = new FailingDisk();
        DurableStore store;

        Machine() throws Exception {
            open();
        }

        void open() throws Exception {
            store = new DurableStore(disk);
        }

        @Override
        public Object get() {
            return store;
        }

        String guarded(DiskAction action) throws Throwable {
            try {
                action.run();
                return null;
            } catch (PowerCut cut) {
                disk.changesLeft = Long.MAX_VALUE;
                open();
                return "power cut";
            }
        }
    }

    static Machine make(List<Object> disk) throws Exception {
        return new Machine();
    }

    static void powerCut(Machine machine, int changes, int kept) {
        machine.disk.changesLeft = changes;
        machine.disk.kept = kept;
    }

    static Object restart(Machine machine) throws Throwable {
        return machine.guarded(machine::open);
    }

    static Object put(Machine machine, String key, String value) throws Throwable {
        return machine.guarded(() -> machine.store.put(key, value));
    }

    static Object delete(Machine machine, String key) throws Throwable {
        return machine.guarded(() -> machine.store.delete(key));
    }

    static Object get(Machine machine, String key) throws Exception {
        return machine.store.get(key);
    }

    /** Merges the files and returns the number of frames left on disk. The first levels don't have the method yet. */
    static Object merge(Machine machine) throws Throwable {
        Method merge = DurableStore.class.getDeclaredMethod("merge");
        merge.setAccessible(true);
        String cut = machine.guarded(() -> {
            try {
                merge.invoke(machine.store);
            } catch (InvocationTargetException wrapped) {
                throw wrapped.getCause();
            }
        });
        if (cut != null) {
            return cut;
        }
        int frames = 0;
        for (int file : machine.disk.files()) {
            frames += Frame.replay(machine.disk.read(file)).size();
        }
        return frames;
    }
}
