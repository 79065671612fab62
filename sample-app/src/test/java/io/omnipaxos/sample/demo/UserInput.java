package io.omnipaxos.sample.demo;

import java.util.List;
import java.util.Map;

/** Sends real mouse and keyboard input. Unlike events from a script, it is subject to hit testing and has default actions. */
final class UserInput {

    private static final Map<String, Integer> KEY_CODES = Map.of("Enter", 13, " ", 32, "Home", 36, "ArrowRight", 39);
    private static final Map<String, String> KEY_TEXTS = Map.of("Enter", "\r", " ", " ");

    private UserInput() {}

    /** Clicks whatever is on top at the centre of an element. */
    static void click(Browser browser, String selector) throws Exception {
        String[] centre = browser.evaluate("""
                (target => {
                  target.scrollIntoView({ block: 'nearest' });
                  const box = target.getBoundingClientRect();
                  return [box.x + box.width / 2, box.y + box.height / 2].join();
                })(document.querySelector(`%s`))
                """.formatted(selector)).split(",", -1);
        for (String type : List.of("mousePressed", "mouseReleased")) {
            browser.command(
                    "Input.dispatchMouseEvent",
                    Map.of(
                            "type",
                            type,
                            "x",
                            Double.valueOf(centre[0]),
                            "y",
                            Double.valueOf(centre[1]),
                            "button",
                            "left",
                            "clickCount",
                            1));
        }
    }

    /** Focuses an element, if it can take the focus, and presses a key. */
    static void press(Browser browser, String selector, String key) throws Exception {
        browser.evaluate("document.querySelector(`" + selector + "`).focus()");
        for (String type : List.of("keyDown", "keyUp")) {
            browser.command(
                    "Input.dispatchKeyEvent",
                    Map.of(
                            "type",
                            type,
                            "key",
                            key,
                            "windowsVirtualKeyCode",
                            KEY_CODES.get(key),
                            "text",
                            KEY_TEXTS.getOrDefault(key, "")));
        }
    }
}
