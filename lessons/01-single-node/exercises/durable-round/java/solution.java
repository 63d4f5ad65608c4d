// This exercise has its own package, because other exercises also have classes called Disk and Frame.
package durable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;

/** Exercise 1.4: a durable store, in four levels. */
public class DurableStore {
    private final Disk disk;
    // begin solution
    private final Map<String, String> values = new HashMap<>();
    /** The file that new frames are appended to. */
    private int file = 1;
    // end solution

    public DurableStore(Disk disk) {
        // starter: // Later levels will add to this class.
        this.disk = disk;
        // begin solution
        for (int old : disk.files()) {
            for (Frame frame : Frame.replay(disk.read(old))) {
                apply(frame.key(), frame.value());
            }
            // Start a new file. The last one may end with a torn frame, and a replay would stop there.
            file = old + 1;
        }
        // end solution
    }

    public void put(String key, String value) {
        // begin solution
        write(key, value);
        // end solution
    }

    // starter: public String get(String key) {
    // begin solution
    public synchronized String get(String key) {
        return values.get(key);
        // end solution
        // starter: return null;
    }

    public void delete(String key) {
        // begin solution
        write(key, null);
    }

    public void merge() {
        List<Integer> old;
        Map<String, String> live;
        int merged;
        synchronized (this) {
            old = disk.files();
            live = new HashMap<>(values);
            // New writes go to a later file than the merged values, so they win in a replay.
            merged = file + 1;
            file += 2;
        }
        live.forEach((key, value) -> disk.append(merged, Frame.encode(key, value)));
        // Delete the oldest file first, so that a tombstone is never removed before the value it deletes.
        for (int gone : old) {
            disk.delete(gone);
        }
    }

    private void write(String key, String value) {
        byte[] frame = Frame.encode(key, value);
        // One lock covers both steps, so that the log and the memory have the writes in the same order.
        synchronized (this) {
            disk.append(file, frame);
            apply(key, value);
        }
    }

    private void apply(String key, String value) {
        if (value == null) {
            values.remove(key);
        } else {
            values.put(key, value);
        }
        // end solution
    }
}

/** A directory of files that are identified by number. Do not change this class. */
class Disk {
    private final TreeMap<Integer, byte[]> files = new TreeMap<>();

    /** Returns the numbers of the existing files in ascending order. */
    synchronized List<Integer> files() {
        return List.copyOf(files.keySet());
    }

    /** Appends data to a file (creating it if needed) and calls fsync. */
    synchronized void append(int file, byte[] data) {
        byte[] before = files.getOrDefault(file, new byte[0]);
        byte[] after = Arrays.copyOf(before, before.length + data.length);
        System.arraycopy(data, 0, after, before.length, data.length);
        files.put(file, after);
    }

    /** Returns the whole file, which must exist. */
    synchronized byte[] read(int file) {
        return files.get(file).clone();
    }

    /** Deletes a file, if it exists. */
    synchronized void delete(int file) {
        files.remove(file);
    }
}

/** A write in a log. The value is null for a delete (a tombstone). */
record Frame(String key, String value) {
    /** Encodes a write as a frame. Do not change this code. */
    static byte[] encode(String key, String value) {
        byte[] name = key.getBytes(StandardCharsets.UTF_8);
        byte[] data = value == null ? new byte[0] : value.getBytes(StandardCharsets.UTF_8);
        byte[] frame = new byte[12 + name.length + data.length];
        ByteBuffer buffer = ByteBuffer.wrap(frame, 4, frame.length - 4);
        buffer.putInt(name.length).putInt(value == null ? -1 : data.length);
        buffer.put(name).put(data).putInt(0, checksum(frame, 4, frame.length));
        return frame;
    }

    /** Returns the frames in a log, stopping at the first torn or corrupted one. Do not change this code. */
    static List<Frame> replay(byte[] log) {
        List<Frame> frames = new ArrayList<>();
        ByteBuffer rest = ByteBuffer.wrap(log);
        while (rest.remaining() >= 12) {
            int start = rest.position();
            int checksum = rest.getInt();
            int keySize = rest.getInt();
            int valueSize = rest.getInt();
            long end = start + 12L + keySize + Math.max(valueSize, 0);
            if (keySize < 0 || end > log.length || checksum(log, start + 4, (int) end) != checksum) {
                break;
            }
            String key = new String(log, start + 12, keySize, StandardCharsets.UTF_8);
            int at = start + 12 + keySize;
            frames.add(new Frame(key, valueSize < 0 ? null : new String(log, at, valueSize, StandardCharsets.UTF_8)));
            rest.position((int) end);
        }
        return frames;
    }

    private static int checksum(byte[] data, int from, int to) {
        CRC32 crc = new CRC32();
        crc.update(data, from, to - from);
        return (int) crc.getValue();
    }
}
