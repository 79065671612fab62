package io.omnipaxos.internal.protocol.cbor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CborTest {

    private static final int MAX_TEXT = 1000;

    /** From appendix A of RFC 8949. */
    @ParameterizedTest
    @CsvSource({
        "0, 00",
        "23, 17",
        "24, 1818",
        "100, 1864",
        "1000, 1903e8",
        "1000000, 1a000f4240",
        "1000000000000, 1b000000e8d4a51000",
        "-1, 20",
        "-100, 3863",
        "-1000, 3903e7",
        "4294967295, 1affffffff",
        "4294967296, 1b0000000100000000",
        "9223372036854775807, 1b7fffffffffffffff",
        "-9223372036854775808, 3b7fffffffffffffff"
    })
    void aNumberTakesAsFewBytesAsItCan(long number, String hex) {
        byte[] written = new CborWriter().number(number).toByteArray();

        assertThat(HexFormat.of().formatHex(written)).isEqualTo(hex);
        assertThat(read(hex, CborReader::number)).isEqualTo(number);
    }

    @Test
    void whatIsWrittenIsReadInAnyOrder() {
        byte[] bytes = "payload".getBytes(StandardCharsets.US_ASCII);
        byte[] map = new CborWriter()
                .map()
                .number("number", 300)
                .flag("flag", true)
                .text("text", "gr\u00fcn")
                .bytes("bytes", bytes)
                .nothing("nothing")
                .end()
                .toByteArray();

        CborReader.read(
                map,
                MAX_TEXT,
                in -> in.map(fields -> {
                    assertThat(fields.text("text")).isEqualTo("gr\u00fcn");
                    assertThat(fields.orNull("nothing", CborReader::number)).isNull();
                    assertThat(fields.bytes("bytes")).isEqualTo(bytes);
                    assertThat(fields.number("number")).isEqualTo(300);
                    assertThat(fields.flag("flag")).isTrue();
                    assertThat(fields.number("missing")).isZero();
                    assertThat(fields.flag("missing")).isFalse();
                    return true;
                }));
    }

    /** Of a length that is known or not, with numbers as names, tags, fractions and texts in pieces. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a2616107616201",
                "a2616201616107",
                "bf616107616201ff",
                "bf6162fb3ff199999999999a616107ff",
                "bf6162c249010000000000000000616107ff",
                "bf61627f657374726561646d696e67ff616107ff",
                "bf61625f42010243030405ff616107ff",
                "bf61629f018202039f0405ffff616107ff",
                "bf05826161f7616107ff",
                "bf20f6616107ff",
                "a37f6162ff01616107616300"
            })
    void whatNobodyAsksForIsPassedOver(String hex) {
        assertThat(CborTest.<Long>read(hex, in -> in.map(fields -> fields.number("a"))))
                .isEqualTo(7);
    }

    @Test
    void textAndBytesMayComeInPieces() {
        assertThat(read("7f657374726561646d696e67ff", CborReader::text)).isEqualTo("streaming");
        assertThat(read("5f42010243030405ff", CborReader::bytes)).containsExactly(1, 2, 3, 4, 5);
        assertThat(read("7fff", CborReader::text)).isEmpty();
    }

    @Test
    void aReplacementCharacterIsValidButMalformedTextIsRejected() {
        assertThat(read("63efbfbd", CborReader::text)).isEqualTo("\ufffd");
        assertThatExceptionOfType(CborException.class).isThrownBy(() -> read("63eda080", CborReader::text));
    }

    /** Cut off, more announced than there is, no such item, the wrong type, too large, no UTF-8, something behind the end. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "bf",
                "bf6161",
                "a1616107ff",
                "a26161",
                "bf61611cff",
                "bf6161ff",
                "bf61616131ff",
                "bf6161f97e00ff",
                "bf61611bffffffffffffffffff",
                "bfbf",
                "bb7fffffffffffffff",
                "ff",
                "9f",
                "07",
                "bf61617f01ffff",
                "bf62c32807ff"
            })
    void anythingElseIsRefused(String hex) {
        assertThatExceptionOfType(CborException.class)
                .isThrownBy(() -> read(hex, in -> in.map(fields -> fields.number("a"))));
    }

    @Test
    void noMemoryIsTakenForWhatIsOnlyAnnounced() {
        assertThatExceptionOfType(CborException.class).isThrownBy(() -> read("5a7fffffff00", CborReader::bytes));
        assertThatExceptionOfType(CborException.class)
                .isThrownBy(() ->
                        read("a161619a7fffffff00", in -> in.map(fields -> fields.list("a", CborReader::number))));
    }

    @Test
    void depthAndTextHaveLimits() {
        byte[] deep = new byte[100_000];
        Arrays.fill(deep, (byte) 0x81);
        byte[] tags = new byte[100_000];
        Arrays.fill(tags, (byte) 0xc1);
        byte[] text = new CborWriter().text("x".repeat(MAX_TEXT + 1)).toByteArray();

        for (byte[] bytes : List.of(deep, tags)) {
            assertThatExceptionOfType(CborException.class)
                    .isThrownBy(() -> CborReader.read(bytes, MAX_TEXT, in -> {
                        in.skip();
                        return true;
                    }));
        }
        assertThatExceptionOfType(CborException.class)
                .isThrownBy(() -> CborReader.read(text, MAX_TEXT, CborReader::text));
    }

    @Test
    void randomBytesAreReadOrRefused() {
        Random random = new Random(7);
        for (int i = 0; i < 100_000; i++) {
            byte[] bytes = new byte[random.nextInt(40)];
            random.nextBytes(bytes);
            try {
                CborReader.read(bytes, MAX_TEXT, in -> {
                    in.skip();
                    return true;
                });
            } catch (CborException refused) {
                assertThat(refused.position()).isBetween(0, bytes.length);
            }
        }
    }

    private static <T> T read(String hex, Function<CborReader, T> item) {
        return CborReader.read(HexFormat.of().parseHex(hex), MAX_TEXT, item);
    }
}
