/** JUnit 5 extensions that give a test a simulated or a live cluster, and report on it if the test fails. */
package dev.kvorum.junit;
