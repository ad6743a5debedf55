//! The line that raised an exception and the frames of libraries, from the text of its stack.

use serde::Serialize;

/// Parts of the paths of installed libraries and runtimes.
const LIBRARIES: [&str; 8] =
    ["-packages/", "/lib/python", ".pyx", "node_modules/", "node:", "/gems/", "/pkg/mod/", "java.base/"];

/// The innermost frame of the application, or else of a library, as `views.py:41`. `stack` is an `exception.stacktrace`.
pub fn raised_at(stack: &str) -> Option<String> {
    let mut frames: Vec<(&str, String)> = stack.lines().filter_map(|line| Some((line, place(line)?))).collect();
    // Only Python begins with the outermost frame.
    if stack.contains("Traceback (most recent call last)") {
        frames.reverse();
    }

    let own = frames.iter().find(|(line, _)| !is_in_library(line));
    own.or(frames.first()).map(|(_, place)| place.clone())
}

/// Whether an attribute with this key has a stack.
pub fn is_stack_attribute(key: &str) -> bool {
    key.ends_with(".stacktrace") || key == "error.stack"
}

/// Consecutive lines of a stack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct StackPart {
    pub lines: usize,
    /// If the part is to be folded, the number of its frames, which are all of libraries. Otherwise 0.
    pub folded: usize,
    /// Whether it is the frame of the application that [`raised_at`] names.
    pub raised: bool,
}

/// Divides the lines of a stack, so that a page can fold the frames of libraries. Messages are never folded, and neither is a
/// stack without a frame of the application.
pub fn stack_parts(stack: &str) -> Vec<StackPart> {
    let lines: Vec<&str> = stack.lines().collect();
    if !lines.iter().any(|line| is_own_frame(line)) {
        return vec![StackPart { lines: lines.len(), folded: 0, raised: false }];
    }

    let origin = raised_at(stack);
    let mut parts: Vec<StackPart> = Vec::new();
    let mut rest = &lines[..];
    while !rest.is_empty() {
        let (entry, after) = rest.split_at(entry_length(rest));
        rest = after;

        // Ruby's first frame shares its line with the message.
        let has_message = parts.is_empty() && entry[0].contains(".rb:");
        let frame = entry.iter().find(|line| is_frame(line));
        let is_own = frame.is_some_and(|line| is_own_frame(line));
        let part = StackPart {
            lines: entry.len(),
            folded: usize::from(frame.is_some() && !is_own && !has_message),
            raised: is_own && frame.and_then(|line| place(line)) == origin,
        };
        match parts.last_mut() {
            Some(last) if (last.folded > 0) == (part.folded > 0) && last.raised == part.raised => {
                last.lines += part.lines;
                last.folded += part.folded;
            }
            _ => parts.push(part),
        }
    }

    // The line that unfolds a part would take as much room.
    parts.iter_mut().filter(|part| part.lines == 1).for_each(|part| part.folded = 0);
    parts
}

/// The number of lines of the frame or message at the beginning. Python has the source below a frame, and Go the function above it.
fn entry_length(lines: &[&str]) -> usize {
    let indentation = |line: &str| line.len() - line.trim_start().len();
    match lines {
        [frame, rest @ ..] if frame.trim_start().starts_with("File \"") => {
            1 + rest.iter().take_while(|line| indentation(line) > indentation(frame) && !is_frame(line)).count()
        }
        [function, file, ..] if file.starts_with("\t/") && !is_frame(function) => 2,
        _ => 1,
    }
}

/// A frame without a file and a line, such as a native method, is not the application's.
fn is_own_frame(line: &str) -> bool {
    place(line).is_some() && !is_in_library(line)
}

fn is_in_library(line: &str) -> bool {
    LIBRARIES.iter().any(|part| line.contains(part))
}

fn is_frame(line: &str) -> bool {
    let frame = line.trim_start();
    frame.starts_with("at ") || frame.starts_with("File \"") || line.starts_with("\t/") || frame.contains(".rb:")
}

fn place(line: &str) -> Option<String> {
    let frame = is_frame(line).then(|| line.trim_start().replace("\", line ", ":").replace(":line ", ":"))?;

    frame.split([' ', '(', ')', '"', ',', '/', '\\']).find_map(|word| {
        let mut parts = word.split(':');
        let (file, number) = (parts.next()?, parts.next()?.parse::<u32>().ok()?);
        file.contains('.').then(|| format!("{file}:{number}"))
    })
}

#[cfg(test)]
mod tests {
    use super::{raised_at, stack_parts};

    /// A letter for each line: `f` if it is folded, `R` if it raised, and otherwise a dot.
    fn letters(stack: &str) -> String {
        let letter = |folded: usize, raised: bool| {
            if folded > 0 {
                "f"
            } else if raised {
                "R"
            } else {
                "."
            }
        };
        stack_parts(stack).iter().map(|part| letter(part.folded, part.raised).repeat(part.lines)).collect()
    }

    #[test]
    fn only_the_frames_of_libraries_are_folded() {
        let python = "Traceback (most recent call last):\n  File \"/e/site-packages/web.py\", line 1, in a\n    b()\n    ^^^\n  \
                      File \"/app/main.py\", line 3, in b\n    c()\n  File \"/app/views.py\", line 41, in c\n    get()\n  \
                      File \"/e/site-packages/orm.py\", line 9, in get\n    raise\nKeyError: 'tax'";
        for (stack, expected) in [
            (python, ".fff..RRff."),
            (
                "Error\n    at pay (/app/pay.js:1:2)\n    at Array.map (<anonymous>)\n    at x (node:internal/a:3:4)",
                ".Rff",
            ),
            ("goroutine 1:\nlib.Get()\n\t/go/pkg/mod/l/a.go:2\nmain.pay()\n\t/app/pay.go:8 +0x1d", ".ffRR"),
            ("/gems/a.rb:1:in 'a': boom\n\tfrom /gems/b.rb:2\n\tfrom /gems/c.rb:3\n\tfrom /app/pay.rb:4", ".ffR"),
            ("Error\n    at a (/node_modules/a.js:1:2)\n    at b (/node_modules/b.js:1:2)", "..."),
            ("", ""),
        ] {
            assert_eq!(letters(stack), expected, "{stack}");
        }
    }

    #[test]
    fn the_innermost_frame_of_the_application_is_named() {
        let python = "Traceback (most recent call last):\n  File \"/app/main.py\", line 3, in run\n  File \"/app/views.py\", line 41, in pay\n  \
                      File \"/env/site-packages/orm.py\", line 9, in get\nKeyError: 'tax'";
        for (stack, place) in [
            (python, Some("views.py:41")),
            (
                "Error: db.example:5432\n    at q (/app/node_modules/pg/a.js:1:2)\n    at pay (/app/pay.js:12:7)",
                Some("pay.js:12"),
            ),
            (
                "NullPointerException\n\tat java.base/java.util.Objects.f(Objects.java:2)\n\tat shop.Pay.run(Pay.java:7)",
                Some("Pay.java:7"),
            ),
            ("goroutine 1 [running]:\nmain.pay()\n\t/app/pay.go:8 +0x1d", Some("pay.go:8")),
            ("Exception\n   at Shop.Pay() in C:\\app\\Pay.cs:line 5", Some("Pay.cs:5")),
            ("/app/pay.rb:4:in 'run': boom", Some("pay.rb:4")),
            ("refused by 10.0.0.1:80", None),
        ] {
            assert_eq!(raised_at(stack).as_deref(), place, "{stack}");
        }
    }
}
