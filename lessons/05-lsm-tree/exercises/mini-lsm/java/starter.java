// This exercise has its own package, because other exercises also have classes called Disk and Bloom.
package lsm;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.CRC32;

/*
 * Exercise 5.3: a small LSM tree.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class MiniLsm {
    private final Disk disk;

    public MiniLsm(Disk disk) {
        // How do you know which files are live? What do you need to recover from the WAL?
        this.disk = disk;
    }

    public void put(byte[] key, byte[] value) {}

    public void delete(byte[] key) {}

    public byte[] get(byte[] key) {
        return null;
    }

    public List<Entry> scan(byte[] start, byte[] end) {
        return List.of();
    }

    public void flush() {}

    public void compact() {}
}

/** A directory of files that are identified by numbers. Don't change this class. */
class Disk {
    private final TreeMap<Integer, byte[]> files = new TreeMap<>();

    /** Returns the numbers of all files in ascending order. */
    List<Integer> files() {
        return List.copyOf(files.keySet());
    }

    /** Appends data, creating the file if needed. A power failure may save only the first bytes of the data. */
    void append(int file, byte[] data) {
        byte[] before = files.getOrDefault(file, new byte[0]);
        byte[] after = Arrays.copyOf(before, before.length + data.length);
        System.arraycopy(data, 0, after, before.length, data.length);
        files.put(file, after);
    }

    /** Replaces a whole file atomically. A power failure leaves either the old or the new contents. */
    void write(int file, byte[] data) {
        files.put(file, data);
    }

    /** Returns the contents of a file. */
    byte[] read(int file) {
        return files.get(file);
    }

    /** Deletes a file. */
    void delete(int file) {
        files.remove(file);
    }
}

/** A key and its value. A null value is a tombstone. */
record Entry(byte[] key, byte[] value) {
    /** Encodes entries as checksummed frames for a WAL or a run. Don't change this code. */
    static byte[] encode(List<Entry> entries) {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        for (Entry entry : entries) {
            byte[] value = entry.value == null ? new byte[0] : entry.value;
            ByteBuffer frame = ByteBuffer.allocate(12 + entry.key.length + value.length);
            frame.putInt(0).putInt(entry.key.length).putInt(entry.value == null ? -1 : value.length);
            frame.put(entry.key).put(value).putInt(0, checksum(frame.array(), 4, frame.capacity()));
            data.writeBytes(frame.array());
        }
        return data.toByteArray();
    }

    /** Decodes the entries in a WAL or a run, stopping at the first torn frame. Don't change this code. */
    static List<Entry> replay(byte[] data) {
        List<Entry> entries = new ArrayList<>();
        ByteBuffer rest = ByteBuffer.wrap(data);
        while (rest.remaining() >= 12) {
            int start = rest.position();
            int checksum = rest.getInt();
            int keyEnd = start + 12 + rest.getInt();
            int valueSize = rest.getInt();
            int end = keyEnd + Math.max(valueSize, 0);
            if (end > data.length || checksum(data, start + 4, end) != checksum) {
                break;
            }
            byte[] value = valueSize < 0 ? null : Arrays.copyOfRange(data, keyEnd, end);
            entries.add(new Entry(Arrays.copyOfRange(data, start + 12, keyEnd), value));
            rest.position(end);
        }
        return entries;
    }

    /** Merges runs, which are given newest first. Drops tombstones if bottom is true. Don't change this code. */
    static List<Entry> merge(List<List<Entry>> runs, boolean bottom) {
        TreeMap<byte[], Entry> newest = new TreeMap<>(Arrays::compareUnsigned);
        runs.forEach(run -> run.forEach(entry -> newest.putIfAbsent(entry.key, entry)));
        return newest.values().stream()
                .filter(entry -> entry.value != null || !bottom)
                .toList();
    }

    private static int checksum(byte[] data, int from, int to) {
        CRC32 crc = new CRC32();
        crc.update(data, from, to - from);
        return (int) crc.getValue();
    }
}

/** A Bloom filter for the keys of one run. Don't change this class. */
class Bloom {
    private final BitSet places = new BitSet();

    Bloom(List<Entry> run) {
        run.forEach(entry -> places.or(of(entry.key())));
    }

    boolean mayContain(byte[] key) {
        BitSet missing = of(key);
        missing.andNot(places);
        return missing.isEmpty();
    }

    private static BitSet of(byte[] key) {
        BitSet places = new BitSet();
        CRC32 crc = new CRC32();
        for (int i = 0; i < 5; i++) {
            crc.update(key);
            places.set((int) (crc.getValue() % 1024));
        }
        return places;
    }
}
