package outside;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.*;
import dev.kvorum.parts.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** This test is outside the library's packages, so that it sees their names as a user's program does. */
class WildcardImportsTest {

    @Test
    void bothKindsOfPlacementCanBeNamed() {
        Partitioner third = (key, copies, members) -> List.of("n3", "n1", "n2");
        try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withPlacement(third))) {
            assertEquals(List.of("n3", "n1", "n2"), cluster.owners("cart"));
        }
        ClusterConfig jump = ClusterConfig.defaults().withPlacement(Placements.JUMP);
        assertEquals(dev.kvorum.Placement.JUMP, jump.placement());
    }

    @Test
    void everyAlgorithmHasAnUnambiguousConstant() throws Exception {
        for (var placement : dev.kvorum.Placement.values()) {
            assertEquals(placement, Placements.class.getField(placement.name()).get(null));
        }
    }

    @Test
    void noOtherNameIsInBothPackages() throws Exception {
        Path folder =
                Path.of(Cluster.class.getResource("Cluster.class").toURI()).getParent();
        try (Stream<Path> parts = Files.list(folder.resolve("parts"))) {
            List<String> shared = parts.map(file -> file.getFileName().toString())
                    .filter(name -> !name.startsWith("package-info") && Files.exists(folder.resolve(name)))
                    .toList();
            assertEquals(List.of("Placement.class"), shared);
        }
    }
}
