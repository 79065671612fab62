package io.omnipaxos.sample.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.json.JsonMapper;

/** Operates the live view with the mouse and the keyboard, and counts the clicks. */
final class LiveView {

    static final String MARKUP = "<img src=x onerror=alert(1)>";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Browser browser;
    private int clicks;

    private LiveView(Browser browser) {
        this.browser = browser;
    }

    static LiveView open(Browser browser, String url) throws Exception {
        browser.command("Page.navigate", Map.of("url", "about:blank"));
        browser.command("Page.navigate", Map.of("url", url));
        return new LiveView(browser);
    }

    /** The selector of a table's row. */
    static String row(String name) {
        return "tr[data-name=" + quoted(name) + "]";
    }

    int clicks() {
        return clicks;
    }

    /** Waits for a visible link or button with this text below an element, and clicks it. */
    void click(String parent, String label) throws Exception {
        // One script finds and clicks, so that a refresh cannot move the target in between.
        String script = """
                (target => {
                  target?.scrollIntoView({ block: 'nearest' });
                  const box = target?.getClientRects()[0];
                  const isReachable = Boolean(box) && target.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2));
                  return isReachable && !target.disabled && target.ariaDisabled !== 'true' && (target.click(), true);
                })([...document.querySelectorAll(%s)].find(each => each.textContent.startsWith(%s)))
                """.formatted(quoted(parent + " :is(a, button)"), quoted(label));
        eventually(() -> assertThat(browser.evaluate(script))
                .as("%s in %s", label, text("body"))
                .isEqualTo("true"));
        clicks++;
    }

    void focus(String selector) throws Exception {
        awaitText(selector, "");
        browser.evaluate("document.querySelector(" + quoted(selector) + ").focus()");
    }

    void type(String text) throws Exception {
        browser.command("Input.insertText", Map.of("text", text));
    }

    /** Presses Tab, Enter or Escape. */
    void press(String key) throws Exception {
        int code = Map.of("Tab", 9, "Enter", 13, "Escape", 27).get(key);
        for (String type : List.of("keyDown", "keyUp")) {
            browser.command(
                    "Input.dispatchKeyEvent",
                    Map.of("type", type, "key", key, "windowsVirtualKeyCode", code, "text", code == 13 ? "\r" : ""));
        }
    }

    /** The texts of all matches, separated by a bar. */
    String text(String selector) throws Exception {
        return browser.evaluate(
                "[...document.querySelectorAll(" + quoted(selector) + ")].map(each => each.textContent).join('|')");
    }

    String attribute(String selector, String name) throws Exception {
        return browser.evaluate("document.querySelector(" + quoted(selector) + ")?.getAttribute('" + name + "')");
    }

    int count(String selector) throws Exception {
        return Integer.parseInt(browser.evaluate("document.querySelectorAll(" + quoted(selector) + ").length"));
    }

    void awaitText(String selector, String... parts) {
        eventually(() -> {
            assertThat(count(selector)).as(selector).isPositive();
            assertThat(text(selector)).contains(parts);
        });
    }

    /** Makes the page refresh before each attempt, as it does when its tab becomes visible. */
    void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .untilAsserted(() -> {
                    browser.evaluate("document.dispatchEvent(new Event('visibilitychange'))");
                    assertion.run();
                });
    }

    private static String quoted(String text) {
        return JsonMapper.shared().writeValueAsString(text);
    }
}
