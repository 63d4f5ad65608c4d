package dev.kvorum;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class LicensesTest {

    @Test
    void theJarHasItsLicensesAndTheThirdPartyNotices() throws IOException {
        assertContains("LICENSE-APACHE", "Apache License");
        assertContains("LICENSE-MIT", "Permission is hereby granted");
        assertContains("THIRD-PARTY-NOTICES.txt", "\njni ", "PUC-Rio", "BoringSSL", "Marijn Haverbeke");
    }

    private static void assertContains(String name, String... phrases) throws IOException {
        try (InputStream file = LicensesTest.class.getResourceAsStream("/META-INF/" + name)) {
            assertNotNull(file, name + " is missing");
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            for (String phrase : phrases) {
                assertTrue(text.contains(phrase), name + " doesn't contain " + phrase);
            }
        }
    }
}
